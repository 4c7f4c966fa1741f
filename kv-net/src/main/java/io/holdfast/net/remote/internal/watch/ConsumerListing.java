package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.Compaction;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lists entries with a watch that closes after the initial state. Keys that change during the
 * listing appear with their latest entry. Thread-safe.
 */
public final class ConsumerListing {
  private static final int MAX_RUNNING_PER_BUCKET = 4;
  private static final int MAX_RUNNING = 32;
  private static final int MAX_WAITING_PER_BUCKET = 4096;

  /** Each running listing holds its whole result in memory and shares the connection. */
  private final FairLimiter running = new FairLimiter(MAX_RUNNING_PER_BUCKET, MAX_RUNNING);

  private final WatchManager watches;
  private final Scheduler scheduler;
  private final Duration idleTimeout;

  public ConsumerListing(WatchManager watches, Scheduler scheduler, Duration idleTimeout) {
    this.watches = watches;
    this.scheduler = scheduler;
    this.idleTimeout = idleTimeout;
  }

  public CompletionStage<Listing<Entry>> list(String bucket, List<String> filters, boolean values) {
    var newest = new LinkedHashMap<String, Entry>();
    return collect(
            bucket, new WatchOptions(filters, Start.LATEST, true, values), new Newest(newest))
        .thenApply(
            revision ->
                new Listing<>(
                    newest.values().stream().filter(entry -> !entry.isMarker()).toList(),
                    revision));
  }

  public CompletionStage<Listing<Entry>> history(String bucket, String key) {
    return retained(bucket, List.of(key), true);
  }

  /** Lists every retained entry and marker of the matching keys, oldest first. */
  CompletionStage<Listing<Entry>> retained(String bucket, List<String> filters, boolean values) {
    var all = new ArrayList<Entry>();
    return collect(bucket, new WatchOptions(filters, Start.HISTORY, true, values), new All(all))
        .thenApply(revision -> new Listing<>(all, revision));
  }

  /** See {@link Compaction.Store#markers}. */
  public CompletionStage<Listing<Entry>> markers(String bucket, long from, long to) {
    var page = new Markers(from, to, new ArrayList<>());
    Start start = from == 1 ? Start.HISTORY : Start.from(from);
    return collect(bucket, new WatchOptions(List.of(">"), start, true, false), page)
        .thenApply(
            end -> new Listing<>(page.found, page.found.size() < Compaction.PAGE ? to : end));
  }

  private CompletionStage<Long> collect(String bucket, WatchOptions options, Sink sink) {
    if (running.waiting(bucket) >= MAX_WAITING_PER_BUCKET) {
      return CompletableFuture.failedFuture(overloaded(bucket));
    }
    var turn = new CompletableFuture<Void>();
    var timeout =
        scheduler.schedule(idleTimeout, () -> turn.completeExceptionally(overloaded(bucket)));
    var permit =
        running.submit(
            bucket,
            started -> {
              timeout.cancel();
              turn.complete(null);
            });
    return turn.thenCompose(started -> stream(bucket, options, sink))
        .whenComplete((revision, failure) -> permit.release());
  }

  private static OverloadedException overloaded(String bucket) {
    return new OverloadedException(
        "cannot list bucket '"
            + bucket
            + "': earlier listings of this client are still running; retry with fewer at a time",
        MAX_RUNNING_PER_BUCKET);
  }

  private CompletionStage<Long> stream(String bucket, WatchOptions options, Sink sink) {
    var done = new CompletableFuture<Long>();
    var seen = new AtomicLong();
    Watch watch = watches.open(bucket, options, new Collector(sink, seen, done));
    CompletionStage<Long> outcome = done;
    outcome.whenComplete((revision, failure) -> watch.close());
    checkProgress(bucket, seen, -1, done);
    return outcome;
  }

  private void checkProgress(
      String bucket, AtomicLong seen, long before, CompletableFuture<Long> done) {
    var check =
        scheduler.schedule(
            idleTimeout,
            () -> {
              long now = seen.get();
              if (now == before) {
                done.completeExceptionally(
                    new UnavailableException(
                        "listing bucket '"
                            + bucket
                            + "' made no progress for "
                            + DurationText.display(idleTimeout)
                            + ": try again"));
              } else {
                checkProgress(bucket, seen, now, done);
              }
            });
    CompletionStage<Long> outcome = done;
    outcome.whenComplete((revision, failure) -> check.cancel());
  }

  private interface Sink {
    void accept(Entry entry);

    void clear();

    /** Returns whether the listing ends early, after {@code last}. */
    default boolean endsAt(Entry last) {
      return false;
    }
  }

  private record Markers(long from, long to, List<Entry> found) implements Sink {
    @Override
    public void accept(Entry entry) {
      // A resync starts again from the first revision.
      if (entry.isMarker() && entry.revision() >= from && entry.revision() <= to) {
        found.add(entry);
      }
    }

    @Override
    public void clear() {
      found.clear();
    }

    @Override
    public boolean endsAt(Entry last) {
      return found.size() == Compaction.PAGE || last.revision() >= to;
    }
  }

  private record Newest(Map<String, Entry> byKey) implements Sink {
    @Override
    public void accept(Entry entry) {
      // Remove first to keep the map in revision order.
      byKey.remove(entry.key());
      byKey.put(entry.key(), entry);
    }

    @Override
    public void clear() {
      byKey.clear();
    }
  }

  private record All(Collection<Entry> entries) implements Sink {
    @Override
    public void accept(Entry entry) {
      entries.add(entry);
    }

    @Override
    public void clear() {
      entries.clear();
    }
  }

  private record Collector(Sink sink, AtomicLong seen, CompletableFuture<Long> done)
      implements WatchListener, StallDetector.ProgressListener {
    @Override
    public void onProgress() {
      seen.incrementAndGet();
    }

    @Override
    public void onEntry(Entry entry) {
      if (!done.isDone()) {
        seen.incrementAndGet();
        sink.accept(entry);
        if (sink.endsAt(entry)) {
          done.complete(entry.revision());
        }
      }
    }

    @Override
    public void onSynced(long revision) {
      done.complete(revision);
    }

    @Override
    public void onResync(CompactedException reason) {
      sink.clear();
    }

    @Override
    public void onClosed(HoldfastException reason) {
      done.completeExceptionally(reason);
    }
  }
}
