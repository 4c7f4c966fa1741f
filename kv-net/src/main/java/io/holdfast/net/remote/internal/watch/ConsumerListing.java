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
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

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

  private final Set<Run> open = ConcurrentHashMap.newKeySet();
  private final WatchManager watches;
  private final Scheduler scheduler;
  private final Duration idleTimeout;

  public ConsumerListing(WatchManager watches, Scheduler scheduler, Duration idleTimeout) {
    this.watches = watches;
    this.scheduler = scheduler;
    this.idleTimeout = idleTimeout;
  }

  public CompletionStage<Listing<Entry>> list(String bucket, List<String> filters, boolean values) {
    var live = new LiveEntries();
    return collect(bucket, new WatchOptions(filters, Start.LATEST, true, values), live)
        .thenApply(live::at);
  }

  public CompletionStage<Listing<Entry>> history(String bucket, String key) {
    var all = new ArrayList<Entry>();
    return retained(bucket, List.of(key), true, new All(all))
        .thenApply(revision -> new Listing<>(all, revision));
  }

  /** Passes on every retained entry and marker, oldest first, and returns the bucket's revision. */
  CompletionStage<Long> retained(String bucket, List<String> filters, boolean values, Sink sink) {
    return collect(bucket, new WatchOptions(filters, Start.HISTORY, true, values), sink);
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
    return new Run(bucket, options, sink).submit();
  }

  /** Returns whether a listing of the bucket is in progress, under its own timeout. */
  public boolean isStreaming(String bucket) {
    return open.stream().anyMatch(run -> run.bucket.equals(bucket));
  }

  private static OverloadedException overloaded(String bucket) {
    return new OverloadedException(
        "cannot list bucket '"
            + bucket
            + "': earlier listings of this client are still running; retry with fewer at a time",
        MAX_RUNNING_PER_BUCKET);
  }

  /** One listing. Its timer repeats until it has ended, because an error can interrupt any step. */
  private final class Run {
    private final String bucket;
    private final WatchOptions options;
    private final Sink sink;
    private final CompletableFuture<Long> done = new CompletableFuture<>();
    private final AtomicLong seen = new AtomicLong();
    private final AtomicLong checked = new AtomicLong(-1);
    private volatile Scheduler.Cancellation timer = () -> {};
    private volatile FairLimiter.@Nullable Permit permit;
    private volatile @Nullable Watch watch;
    private volatile boolean started;

    Run(String bucket, WatchOptions options, Sink sink) {
      this.bucket = bucket;
      this.options = options;
      this.sink = sink;
    }

    CompletionStage<Long> submit() {
      timer = scheduler.repeat(idleTimeout, this::check);
      open.add(this);
      permit = running.submit(bucket, turn -> start());
      return done.whenComplete((revision, failure) -> end());
    }

    private void start() {
      started = true;
      try {
        // The time in the queue does not count against the first entry.
        var queued = timer;
        timer = scheduler.repeat(idleTimeout, this::check);
        queued.cancel();
        watch = watches.open(bucket, options, new Collector(sink, seen, new AtomicInteger(), done));
      } catch (RuntimeException e) {
        done.completeExceptionally(e);
      }
      if (done.isDone()) {
        end();
      }
    }

    private void check() {
      long now = seen.get();
      if (!started) {
        done.completeExceptionally(overloaded(bucket));
      } else if (checked.getAndSet(now) == now) {
        done.completeExceptionally(
            new UnavailableException(
                "listing bucket '"
                    + bucket
                    + "' made no progress for "
                    + DurationText.display(idleTimeout)
                    + ": try again"));
      }
      if (done.isDone()) {
        end();
      }
    }

    /** Idempotent. */
    private void end() {
      Optional.ofNullable(watch).ifPresent(Watch::close);
      Optional.ofNullable(permit).ifPresent(FairLimiter.Permit::release);
      open.remove(this);
      timer.cancel();
    }
  }

  interface Sink {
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

  /** {@code dropped} counts the entries that an error has kept from the sink. */
  private record Collector(
      Sink sink, AtomicLong seen, AtomicInteger dropped, CompletableFuture<Long> done)
      implements WatchListener, StallDetector.ProgressListener {
    @Override
    public void onProgress() {
      seen.incrementAndGet();
    }

    @Override
    public void onEntry(Entry entry) {
      if (!done.isDone()) {
        seen.incrementAndGet();
        dropped.incrementAndGet();
        sink.accept(entry);
        dropped.decrementAndGet();
        if (sink.endsAt(entry)) {
          onSynced(entry.revision());
        }
      }
    }

    @Override
    public void onSynced(long revision) {
      if (dropped.get() == 0) {
        done.complete(revision);
      } else {
        done.completeExceptionally(
            new UnavailableException(
                "a listing lost entries in this process, which may have run out of memory; try again"));
      }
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
