package io.holdfast.kv.internal;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One run of {@link Bucket#compactAsync}. It reads the markers page by page, and purges each key up
 * to its marker, which cannot affect a later write. One step runs at a time.
 */
public final class Compaction {
  /** The maximum number of markers in a page. */
  public static final int PAGE = 20_000;

  /** Few enough purges in flight that other requests hardly wait behind them. */
  private static final int MAX_BATCH = 256;

  /** Locks rely on such recent markers, for example to reject a late request. */
  private static final Duration SHORT_LIVED = Duration.ofMinutes(1);

  /** The requests that {@link Bucket} does not offer. */
  public interface Store {
    /** Reads a page of markers between two revisions, inclusive, and the revision it ends at. */
    CompletionStage<Listing<Entry>> markers(long from, long to);

    /**
     * Removes the entries of a key below a revision, and returns their number. A store that can
     * tell fails with {@link NotFoundException} if the bucket has another incarnation.
     */
    CompletionStage<Long> purgeBelow(String key, long revision, long incarnation);

    /** Returns whether settings can be staged here, which needs transactions. */
    default boolean supportsRollouts() {
      return true;
    }
  }

  private final Bucket bucket;
  private final Store store;
  private final Executor callbacks;
  private final LongConsumer progress;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private int batch = MAX_BATCH;
  private long removed;

  public Compaction(Bucket bucket, Store store, Executor callbacks, LongConsumer progress) {
    this.bucket = bucket;
    this.store = store;
    this.callbacks = callbacks;
    this.progress = progress;
  }

  /** Starts the run, which ends at the bucket's current revision. */
  public CompletionStage<Long> start(Duration olderThan, Instant now) {
    if (olderThan.isNegative()) {
      throw new InvalidArgumentException(
          "the age of the markers to compact must not be negative, got " + olderThan);
    }
    then(
        bucket.statusAsync(),
        status -> {
          boolean locks = LockLayout.isLockBucket(status.config());
          Duration age = locks ? Durations.max(olderThan, SHORT_LIVED) : olderThan;
          then(keysOfRollouts(), kept -> read(new Plan(status, age, now, kept), 1));
        });
    return result;
  }

  /**
   * Returns the keys whose markers stay. Each rollout ends with a marker on the staged key, and
   * settings cannot be rolled back past a removed marker. A change that is staged after this call
   * needs only markers that are newer than the run.
   */
  private CompletionStage<Set<String>> keysOfRollouts() {
    if (!store.supportsRollouts()) {
      return CompletableFuture.completedFuture(Set.of());
    }
    return bucket
        .getAsync(SettingsLayout.STAGED_KEY)
        .handle((staged, failure) -> {
          var keys = new HashSet<>(Set.of(SettingsLayout.STAGED_KEY));
          if (failure == null) {
            staged.map(SettingsLayout::keysThatNeedMarkers).ifPresent(keys::addAll);
          } else if (!(Waiting.causeOf(failure) instanceof UnauthorisedException)) {
            throw new CompletionException(Waiting.causeOf(failure));
          }
          return keys;
        });
  }

  private record Plan(BucketStatus status, Duration age, Instant now, Set<String> kept) {
    boolean selects(Entry marker) {
      try {
        Names.checkKey(marker.key());
      } catch (InvalidArgumentException wildcard) {
        return false; // NATS can store such a subject, and its purge would remove other keys.
      }
      return !kept.contains(marker.key())
          && !(marker.ttl().isFinite() && marker.ttl().nanos() <= SHORT_LIVED.toNanos())
          && (age.isZero() || Duration.between(marker.created(), now).compareTo(age) >= 0);
    }
  }

  private void read(Plan plan, long from) {
    long last = plan.status.lastRevision();
    if (from > last) {
      ifUnchanged(plan, () -> result.complete(removed));
      return;
    }
    then(
        store.markers(from, last),
        page ->
            remove(plan, page.items().stream().filter(plan::selects).toList(), 0, page.revision()));
  }

  private void remove(Plan plan, List<Entry> markers, int from, long pageEnd) {
    progress.accept(removed);
    if (from == markers.size()) {
      read(plan, pageEnd + 1);
      return;
    }
    List<Entry> next = markers.subList(from, Math.min(markers.size(), from + batch));
    ifUnchanged(
        plan,
        () -> {
          var purges = next.stream().map(each -> purge(plan, each).toCompletableFuture()).toList();
          then(
              CompletableFuture.allOf(purges.toArray(CompletableFuture<?>[]::new))
                  .handle((none, failure) -> failure),
              failure -> {
                removed +=
                    purges.stream()
                        .filter(p -> !p.isCompletedExceptionally() && p.join() > 0)
                        .count();
                if (failure == null) {
                  remove(plan, markers, from + next.size(), pageEnd);
                } else if (Waiting.causeOf(failure) instanceof OverloadedException && batch > 1) {
                  batch /= 2;
                  remove(plan, markers, from, pageEnd);
                } else if (Waiting.causeOf(failure) instanceof NotFoundException) {
                  throw replaced();
                } else {
                  result.completeExceptionally(Waiting.causeOf(failure));
                }
              });
        });
  }

  /** In another incarnation, the same revisions belong to other entries. */
  private void ifUnchanged(Plan plan, Runnable step) {
    then(
        bucket.statusAsync(),
        status -> {
          if (status.incarnation() != plan.status.incarnation()) {
            throw replaced();
          }
          step.run();
        });
  }

  private UnavailableException replaced() {
    return new UnavailableException(
        ("bucket '%s' was deleted, recreated or restored during its compaction: compact it again."
                + " On NATS, also check that the new values"
                + " of formerly deleted keys still exist")
            .formatted(bucket.name()));
  }

  private CompletionStage<Long> purge(Plan plan, Entry marker) {
    if (plan.status.config().history() == 1 && plan.status.entries() == plan.status.keys()) {
      return store.purgeBelow(marker.key(), marker.revision() + 1, plan.status.incarnation());
    }
    // The marker may be part of the history of a key that is live again.
    return bucket
        .getAsync(marker.key())
        .thenCompose(live ->
            live.isPresent()
                ? CompletableFuture.completedFuture(0L)
                : store.purgeBelow(marker.key(), marker.revision() + 1, plan.status.incarnation()));
  }

  /** Runs the next step as a new task, so that completed stages do not deepen the stack. */
  private <T> void then(CompletionStage<T> stage, Consumer<T> step) {
    var _ =
        stage
            .thenAcceptAsync(
                value -> {
                  if (!result.isDone()) {
                    step.accept(value);
                  }
                },
                callbacks)
            .whenComplete((none, failure) -> {
              if (failure != null) {
                result.completeExceptionally(Waiting.causeOf(failure));
              }
            });
  }
}
