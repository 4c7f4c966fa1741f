package io.holdfast.config.internal.sync;

import io.holdfast.config.internal.snapshot.SharedMap;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors some keys of a bucket: lists them, then applies watch events, one whole transaction at a
 * time ({@link MirroredEntries}). It revalidates the listing periodically ({@link CachedListing})
 * to detect outages and changes that no watch reports. It also lists when changes arrive so fast
 * that the watch never catches up.
 *
 * <p>At most one listing is in flight. Under continuous writes, the gap between listings equals the
 * duration of the last one.
 *
 * <p>Confined to the mailbox, except for {@link #close}.
 */
public final class BucketMirror {
  /** The delay before the first retry; it doubles after each failure. */
  private static final Duration MIN_BACKOFF = Duration.ofMillis(100);

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

  /** How long the watch may take to catch up before the keys are listed again. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(100);

  /**
   * After this many consecutive outdated listings (about a minute, with backoff), the store is
   * assumed to have lost recent data. A lagging replica would have caught up by then.
   */
  private static final int MAX_OUTDATED = 12;

  private final BucketOpener opener;
  private final List<String> filters;
  private final Duration interval;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final Listener listener;
  private final RandomGenerator random;
  private final CancellationSlot watch = new CancellationSlot();
  private final CancellationSlot timer = new CancellationSlot();

  private final MirroredEntries entries = new MirroredEntries();

  private @Nullable Bucket bucket;
  private @Nullable CachedListing cached;

  /** Identifies the current watch, so that late events from an earlier watch are ignored. */
  private int generation;

  private int restarts;

  /** The highest revision seen. A listing older than this is retried. */
  private long highestRevision;

  /** Whether the watch has delivered entries since it last caught up. */
  private boolean behind;

  private boolean reading;

  /** The number of consecutive listings older than the highest revision seen. */
  private int outdated;

  /** When the last listing arrived, on the monotonic clock. */
  private long listedNanos;

  /** Whether listings are suspended until the timer fires. */
  private boolean throttled;

  /** Whether the timer is the catch-up timeout, which is cancelled when the watch catches up. */
  private boolean awaitingCatchUp;

  private Backoff backoff;

  /** When the pending timer or request must have ended, on the monotonic clock. */
  private long stalledNanos;

  /** Receives listings and failures, in the mailbox. */
  public interface Listener {
    /**
     * Receives the matching live entries at one revision. The revision decreases only if the store
     * has lost history.
     */
    void onListing(SharedMap<Entry> found, long revision);

    /** Reports a failed read, which will be retried. The last listing may be stale. */
    void failed(String why);

    /** Reports that the store has no such bucket, after {@link #failed}. */
    void onMissingBucket();
  }

  public BucketMirror(
      BucketOpener opener,
      List<String> filters,
      Duration interval,
      Scheduler scheduler,
      Mailbox mailbox,
      Listener listener) {
    this.opener = opener;
    this.filters = filters;
    this.interval = interval;
    this.scheduler = scheduler;
    this.mailbox = mailbox;
    this.listener = listener;
    // The seed differs between processes but is reproducible in a simulation.
    this.random = new SplittableRandom(scheduler.clock().nanos());
    this.backoff = newBackoff();
    expectProgressAfter(Duration.ZERO);
  }

  private Backoff newBackoff() {
    return new Backoff(MIN_BACKOFF, MAX_BACKOFF, random);
  }

  public void start() {
    post(this::connect);
  }

  public boolean isClosed() {
    return watch.isClosed();
  }

  /** Cancels the watch and timer on the calling thread, so the scheduler can be closed next. */
  public void close() {
    watch.close();
    timer.close();
  }

  /** Returns whether an error has swallowed the pending timer or reply. */
  public boolean isStalled() {
    return scheduler.clock().nanos() - stalledNanos > 0;
  }

  /** Starts over, whatever state an error has left. */
  public void restart() {
    restarts++;
    generation++;
    bucket = null;
    reading = false;
    schedule(Duration.ZERO, this::connect);
  }

  private void expectProgressAfter(Duration time) {
    long nanos = TimeUnit.NANOSECONDS.convert(time.plus(Supervisor.REPLY_TIMEOUT));
    stalledNanos = scheduler.clock().nanos() + Math.min(nanos, Long.MAX_VALUE / 2);
  }

  private void connect() {
    int run = restarts;
    opener.open().whenComplete((found, failure) -> postIn(run, () -> connected(found, failure)));
  }

  /** Posts a reply, unless the mirror has restarted since the request. */
  private void postIn(int run, Runnable reply) {
    post(() -> {
      if (run == restarts) {
        reply.run();
      }
    });
  }

  private void connected(@Nullable Bucket found, @Nullable Throwable failure) {
    if (found == null) {
      failed(failure);
      return;
    }
    bucket = found;
    reset();
    generation++;
    var options = new WatchOptions(filters, Start.UPDATES, true, true);
    // The listener only posts to the mailbox, so it is safe to run on the store's threads.
    watch.replace(found.direct().watch(options, new WatchEvents(generation))::close);
    read();
  }

  /** Posts the events of one watch from the store's threads to the mailbox. */
  private final class WatchEvents implements WatchListener {
    private int number;

    WatchEvents(int number) {
      this.number = number;
    }

    @Override
    public void onEntry(Entry entry) {
      ifCurrent(() -> changed(entry));
    }

    @Override
    public void onCaughtUp(long revision) {
      ifCurrent(() -> caughtUp(revision));
    }

    /** Lists the keys, because the watch reports only changes after this revision. */
    @Override
    public void onSynced(long revision) {
      ifCurrent(() -> {
        highestRevision = Math.max(highestRevision, revision);
        read();
      });
    }

    /** Starts over: the bucket may have been recreated, which restarts its revisions. */
    @Override
    public void onResync(CompactedException why) {
      ifCurrent(() -> {
        // Also discard any listing in flight, since it may contain data that has been lost.
        number = ++generation;
        reset();
        read();
      });
    }

    @Override
    public void onClosed(HoldfastException why) {
      ifCurrent(() -> {
        bucket = null;
        generation++;
        failed(why);
      });
    }

    private void ifCurrent(Runnable event) {
      post(() -> {
        if (number == generation) {
          event.run();
        }
      });
    }
  }

  private void reset() {
    highestRevision = 0;
    behind = false;
    outdated = 0;
    cached = null;
    entries.reset();
  }

  private void changed(Entry entry) {
    entries.add(entry);
    highestRevision = Math.max(highestRevision, entry.revision());
    if (!behind) {
      behind = true;
      // Runs after the queued watch events, which usually include the caught-up event.
      post(this::startCatchUpTimer);
    }
  }

  private void startCatchUpTimer() {
    if (behind && !throttled) {
      schedule(CATCH_UP_TIMEOUT, this::read);
      awaitingCatchUp = true;
    }
  }

  private void caughtUp(long revision) {
    behind = false;
    highestRevision = Math.max(highestRevision, revision);
    SharedMap<Entry> found = entries.caughtUp(revision);
    if (found != null) {
      listener.onListing(found, entries.revision());
      if (awaitingCatchUp || throttled) {
        // Changes must not postpone the periodic listing, which finds what watches miss.
        long since = scheduler.clock().nanos() - listedNanos;
        schedule(interval.minusNanos(since), this::read);
      }
    }
  }

  private void read() {
    Bucket from = bucket;
    if (reading || throttled || from == null) {
      return;
    }
    reading = true;
    expectProgressAfter(Duration.ZERO);
    entries.listingRequested();
    if (cached != null && !behind && entries.revision() > cached.listing().revision()) {
      cached = CachedListing.of(entries.listing());
    }
    long minRevision = highestRevision;
    long began = scheduler.clock().nanos();
    int number = generation;
    int run = restarts;
    CompletionStage<CachedListing> listing =
        CachedListing.read(from, filters, behind ? null : cached);
    listing.whenComplete((found, failure) ->
        postIn(
            run,
            () -> {
              reading = false;
              if (number != generation) {
                read();
              } else if (found == null) {
                failed(failure);
              } else {
                handleListing(found, minRevision, scheduler.clock().nanos() - began);
              }
            }));
  }

  /** Handles a listing; {@code minRevision} is the highest revision seen when it was requested. */
  private void handleListing(CachedListing read, long minRevision, long tookNanos) {
    Listing<Entry> found = read.listing();
    cached = read;
    if (found.revision() < minRevision) {
      if (++outdated < MAX_OUTDATED) {
        // The reply came from a lagging replica.
        throttle(backoff.next());
      } else {
        connect();
      }
      return;
    }
    outdated = 0;
    backoff = newBackoff();
    listedNanos = scheduler.clock().nanos();
    SharedMap<Entry> now = entries.rebuild(found);
    long revision = entries.revision();
    listener.onListing(now, revision);
    if (revision < highestRevision) {
      throttle(Duration.ofNanos(tookNanos));
    } else {
      highestRevision = revision;
      behind = false;
      schedule(interval, this::read);
    }
  }

  private void failed(@Nullable Throwable why) {
    cached = null; // The store may return with different data.
    listener.failed(FailureMessages.text(why));
    if (why != null
        && Waiting.causeOf(why) instanceof NotFoundException missing
        && !missing.bucket().isEmpty()) {
      listener.onMissingBucket();
    }
    schedule(backoff.next(), bucket == null ? this::connect : this::read);
  }

  /** Schedules a listing after {@code time} and suppresses listings until then. */
  private void throttle(Duration time) {
    schedule(time, this::read);
    throttled = true;
  }

  /** Schedules {@code next}, replacing the pending timer. */
  private void schedule(Duration time, Runnable next) {
    throttled = false;
    awaitingCatchUp = false;
    expectProgressAfter(time);
    Runnable due =
        () -> {
          throttled = false;
          next.run();
        };
    timer.replace(scheduler.schedule(time, () -> post(due))::cancel);
  }

  /** Posts a task, or drops it once the view is closed, since the scheduler may be closed too. */
  private void post(Runnable task) {
    if (!isClosed()) {
      mailbox.execute(() -> {
        if (!isClosed()) {
          task.run();
        }
      });
    }
  }
}
