package io.holdfast.config.internal.history;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The retained history of every key in a bucket, up to one revision. Immutable.
 *
 * @param status the bucket's status, read after the entries so that it reflects any lost history
 * @param last the revision up to which the entries are complete
 * @param entries the entries of each key, oldest first
 */
public record BucketHistory(BucketStatus status, long last, Map<String, List<Entry>> entries) {
  /** Bounds the search for valid values. */
  private static final int MAX_CANDIDATES = 100;

  /** Reads the history. The initial status request fails if the store is unreachable. */
  public static CompletionStage<BucketHistory> of(Bucket bucket) {
    return of(bucket, List.of(">"));
  }

  /** Reads the history of the keys that match one of the filters. */
  public static CompletionStage<BucketHistory> of(Bucket bucket, List<String> filters) {
    return bucket.statusAsync().thenCompose(there -> read(bucket, filters));
  }

  private static CompletionStage<BucketHistory> read(Bucket bucket, List<String> filters) {
    var collected = new Collector();
    var watch = bucket.watch(new WatchOptions(filters, Start.HISTORY, true, true), collected);
    return collected
        .complete
        .whenComplete((revision, failure) -> watch.close())
        .thenCompose(revision ->
            bucket
                .statusAsync()
                .thenApply(status -> new BucketHistory(status, revision, collected.entries)));
  }

  /** Collects the watch's initial replay and ignores later entries. */
  private static final class Collector implements WatchListener {
    final Map<String, List<Entry>> entries = new TreeMap<>();
    final CompletableFuture<Long> complete = new CompletableFuture<>();

    @Override
    public void onEntry(Entry entry) {
      if (!complete.isDone()) {
        entries.computeIfAbsent(entry.key(), key -> new ArrayList<>()).add(entry);
      }
    }

    @Override
    public void onSynced(long revision) {
      complete.complete(revision);
    }

    @Override
    public void onResync(CompactedException why) {
      if (!complete.isDone()) {
        complete.completeExceptionally(why);
      }
    }

    @Override
    public void onClosed(HoldfastException why) {
      complete.completeExceptionally(why);
    }
  }

  /** Returns the latest entry of each key that has a value. */
  public List<Entry> live() {
    return entries.values().stream()
        .map(kept -> kept.get(kept.size() - 1))
        .filter(entry -> !entry.isMarker())
        .toList();
  }

  /** Returns the latest values. */
  public ConfigSnapshot now() {
    return at(last);
  }

  /**
   * Returns the values at {@code revision}.
   *
   * @throws InvalidArgumentException if the revision does not exist yet or is inside a transaction
   * @throws NotFoundException if the history does not reach back that far
   */
  public ConfigSnapshot at(long revision) {
    if (revision < 0 || revision > last) {
      throw new InvalidArgumentException(
          "bucket '" + name() + "' has revisions up to " + last + ", got " + revision);
    }
    checkTransactionBoundary(revision);
    var items = new ArrayList<Entry>();
    long oldest = status.traceFloor();
    for (var kept : entries.values()) {
      if (kept.get(0).key().equals(StagedChanges.KEY)) {
        continue; // A staged change is not yet part of the configuration.
      }
      Entry then = null;
      for (Entry entry : kept) {
        then = entry.revision() <= revision ? entry : then;
      }
      if (then == null && mayBeTruncated(kept)) {
        oldest = Math.max(oldest, kept.get(0).revision());
      } else if (then != null && !then.isMarker()) {
        items.add(then);
      }
    }
    if (revision < oldest) {
      throw new NotFoundException(
          "bucket '"
              + name()
              + "' no longer has the history for revision "
              + revision
              + "; the oldest available revision is "
              + oldest
              + " because "
              + causeOfLoss(revision, oldest));
    }
    return Snapshots.of(items, revision);
  }

  /**
   * Returns the values that may stand in for invalid ones, newest first: the stored values, which a
   * staged change may hide, and those after each earlier transaction. The search ends before a
   * setting that is stored now was absent, because its default would then replace a stored value.
   */
  public Stream<ConfigSnapshot> substitutes(Predicate<String> keys) {
    var some = new TreeMap<>(entries);
    some.keySet().removeIf(keys.negate().or(StagedChanges.KEY::equals));
    var history = new BucketHistory(status, last, some);
    ConfigSnapshot now = history.now();
    Set<String> required = settings(now);
    // Each revision precedes a transaction, whose entries share one timestamp.
    Stream<ConfigSnapshot> earlier =
        all()
            .filter(entry -> keys.test(entry.key()) && !entry.key().equals(StagedChanges.KEY))
            .collect(Collectors.toMap(Entry::createdEpochNanos, Entry::revision, Math::min))
            .values()
            .stream()
            .sorted(Comparator.reverseOrder())
            .limit(MAX_CANDIDATES)
            .map(first -> history.ifAvailable(first - 1))
            .takeWhile(then -> then.isPresent() && settings(then.get()).containsAll(required))
            .map(Optional::orElseThrow);
    return Stream.concat(Stream.of(now), earlier);
  }

  private static Set<String> settings(ConfigSnapshot snapshot) {
    return snapshot.keys().stream().map(SettingNames::settingOf).collect(Collectors.toSet());
  }

  private Optional<ConfigSnapshot> ifAvailable(long revision) {
    try {
      return Optional.of(at(revision));
    } catch (NotFoundException | InvalidArgumentException unavailable) {
      return Optional.empty();
    }
  }

  private String causeOfLoss(long revision, long oldest) {
    String removed = "a compaction or an expiry has removed the history of a deleted key";
    if (oldest == status.traceFloor()) {
      return removed + ". Use that revision or a later one, or set the earlier values again";
    }
    return "it keeps %s values per key%s. Run 'holdfast kv edit %s --history 20' to keep more from now on"
        .formatted(
            status.config().history(),
            revision < status.traceFloor() ? ", and " + removed : "",
            name());
  }

  /**
   * Returns the latest revision that {@link #at} accepts and at which the keys still had their
   * values of {@code accepted}, or empty if the history has none.
   */
  public OptionalLong lastRevisionLike(long accepted, KeyFilter keys) {
    List<Entry> later =
        all()
            .filter(entry -> entry.revision() > accepted && keys.matches(entry.key()))
            .filter(entry -> !entry.key().equals(StagedChanges.KEY))
            .toList();
    var changes = later.stream().mapToLong(Entry::createdEpochNanos).summaryStatistics();
    boolean lost =
        entries.values().stream()
            .filter(kept -> keys.matches(kept.get(0).key()))
            .anyMatch(kept -> mayBeTruncated(kept) && kept.get(0).revision() > accepted);
    if (later.isEmpty() || lost) {
      return OptionalLong.empty();
    }
    long revision =
        all()
                .filter(entry -> entry.createdEpochNanos() == changes.getMin())
                .mapToLong(Entry::revision)
                .min()
                .orElseThrow()
            - 1;
    return ifAvailable(revision).isPresent() ? OptionalLong.of(revision) : OptionalLong.empty();
  }

  /**
   * Rejects a revision inside a transaction. A transaction is one log entry, identified by its
   * unique timestamp. Concurrent writes can also share a log entry; rejecting a revision between
   * those is safer than restoring half a change.
   */
  private void checkTransactionBoundary(long revision) {
    long written =
        all()
            .filter(entry -> entry.revision() <= revision)
            .mapToLong(Entry::createdEpochNanos)
            .max()
            .orElse(0);
    var together =
        all()
            .filter(entry -> entry.createdEpochNanos() == written)
            .mapToLong(Entry::revision)
            .summaryStatistics();
    if (together.getMax() > revision) {
      throw new InvalidArgumentException(
          "revision "
              + revision
              + " of bucket '"
              + name()
              + "' is inside a transaction that spans revisions "
              + together.getMin()
              + " to "
              + together.getMax()
              + ": use "
              + together.getMax()
              + " to include it or "
              + (together.getMin() - 1)
              + " to exclude it");
    }
  }

  private Stream<Entry> all() {
    return entries.values().stream().flatMap(List::stream);
  }

  /** Returns whether the history limit or a purge may have removed older entries. */
  private boolean mayBeTruncated(List<Entry> kept) {
    return kept.size() >= status.config().history() || kept.get(0).kind() == EntryKind.PURGE;
  }

  private String name() {
    return status.config().name();
  }
}
