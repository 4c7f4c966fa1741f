package io.holdfast.config;

import io.holdfast.config.internal.CachedListing;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Follows some keys of a bucket: a listing, and from there on what a watch tells, a transaction as
 * a whole ({@link FollowedEntries}). It revalidates the listing periodically ({@link
 * CachedListing}), which shows whether the store still answers and finds changes that no watch
 * reports. It also lists when changes come so fast that the watch never catches up.
 *
 * <p>One listing is under way at a time. While changes keep coming, as much time passes between two
 * as the last one took.
 *
 * <p>Confined to the mailbox, but for {@link #close}.
 */
final class BucketFollower {
  /** Before the first attempt after a failure; doubled with each one that follows. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  /** For the watch to tell all that there is. */
  private static final Duration PATIENCE = Duration.ofMillis(100);

  /**
   * So many answers in a row that are older than what is known come of no replica that lags, but of
   * a store that has lost what came later. With the pauses between them that is about a minute.
   */
  private static final int MOST_OUTDATED = 12;

  private final BucketOpener opener;
  private final List<String> filters;
  private final Duration interval;
  private final Scheduler scheduler;
  private final Mailbox mailbox;
  private final Listener listener;
  private final RandomGenerator random;
  private final Running watch = new Running();
  private final Running timer = new Running();

  private final FollowedEntries entries = new FollowedEntries();

  private @Nullable Bucket bucket;
  private @Nullable CachedListing cached;

  /** Counts the watches, so that what an earlier one still says is not taken for the new one's. */
  private int watches;

  /** The newest revision known of; whatever is older is read again. */
  private long heard;

  /** Something was told, and not yet that it was all. */
  private boolean behind;

  private boolean reading;

  /** How many answers in a row were older than what is known. */
  private int outdated;

  /** When the last listing came, on the monotonic clock. */
  private long listedNanos;

  /** The timer reads again, and nothing else does before it. */
  private boolean resting;

  /** The timer reads again, unless the watch tells all that there is before. */
  private boolean patient;

  private Backoff pauses;

  /** Hears in the mailbox what comes of it. */
  interface Listener {
    /**
     * The live entries that match, as of one revision, no older than the one before unless the
     * store has lost history.
     */
    void listed(Listing<Entry> found);

    /** The store could not be asked; what was listed last may be old. It is tried again. */
    void failed(String why);
  }

  BucketFollower(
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
    // Another one in each process of a fleet, and the same one when a simulation is repeated.
    this.random = new SplittableRandom(scheduler.clock().nanos());
    this.pauses = freshPauses();
  }

  private Backoff freshPauses() {
    return new Backoff(FIRST_PAUSE, LONGEST_PAUSE, random);
  }

  void start() {
    post(this::connect);
  }

  boolean isClosed() {
    return watch.isClosed();
  }

  /** Ends it on the caller's thread, so that the scheduler may be closed next. */
  void close() {
    watch.close();
    timer.close();
  }

  private void connect() {
    opener.open().whenComplete((found, failure) -> post(() -> connected(found, failure)));
  }

  private void connected(@Nullable Bucket found, @Nullable Throwable failure) {
    if (found == null) {
      failed(failure);
      return;
    }
    bucket = found;
    forget();
    watches++;
    var options = new WatchOptions(filters, Start.UPDATES, true, true);
    // What it tells is only handed over, which the store's own threads may do.
    watch.begun(found.direct().watch(options, new Signals(watches))::close);
    read();
  }

  /** Hears one watch; the store's threads only post. */
  private final class Signals implements WatchListener {
    private int number;

    Signals(int number) {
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

    /** From here on every change is told; what came before is in a listing of this revision. */
    @Override
    public void onSynced(long revision) {
      ifCurrent(
          () -> {
            heard = Math.max(heard, revision);
            read();
          });
    }

    /** The bucket may be another one, whose revisions begin anew. */
    @Override
    public void onResync(CompactedException why) {
      ifCurrent(
          () -> {
            // What was asked for before may tell of what is lost, and is not taken either.
            number = ++watches;
            forget();
            read();
          });
    }

    @Override
    public void onClosed(HoldfastException why) {
      ifCurrent(
          () -> {
            bucket = null;
            watches++;
            failed(why);
          });
    }

    private void ifCurrent(Runnable event) {
      post(
          () -> {
            if (number == watches) {
              event.run();
            }
          });
    }
  }

  private void forget() {
    heard = 0;
    behind = false;
    outdated = 0;
    cached = null;
    entries.forget();
  }

  private void changed(Entry entry) {
    entries.add(entry);
    heard = Math.max(heard, entry.revision());
    if (!behind) {
      behind = true;
      // Behind what the watch has told by now, which mostly is that this was all.
      post(this::beginPatience);
    }
  }

  private void beginPatience() {
    if (behind && !resting) {
      in(PATIENCE, this::read);
      patient = true;
    }
  }

  private void caughtUp(long revision) {
    behind = false;
    heard = Math.max(heard, revision);
    Listing<Entry> found = entries.caughtUp(revision);
    if (found != null) {
      listener.listed(found);
      if (patient || resting) {
        // Changes must not put off the next listing, which finds what no watch tells of.
        long since = scheduler.clock().nanos() - listedNanos;
        in(interval.minusNanos(since), this::read);
      }
    }
  }

  private void read() {
    Bucket from = bucket;
    if (reading || resting || from == null) {
      return;
    }
    reading = true;
    entries.listingAsked();
    long wanted = heard;
    long began = scheduler.clock().nanos();
    int number = watches;
    CompletionStage<CachedListing> listing = CachedListing.read(from, filters, cached);
    listing.whenComplete(
        (found, failure) ->
            post(
                () -> {
                  reading = false;
                  if (number != watches) {
                    read();
                  } else if (found == null) {
                    failed(failure);
                  } else {
                    cached = found;
                    answered(found.listing(), wanted, scheduler.clock().nanos() - began);
                  }
                }));
  }

  /** {@code wanted} is the revision that was known of when this was asked for. */
  private void answered(Listing<Entry> found, long wanted, long tookNanos) {
    if (found.revision() < wanted) {
      if (++outdated < MOST_OUTDATED) {
        // A replica has answered that is behind.
        rest(pauses.next());
      } else {
        connect();
      }
      return;
    }
    outdated = 0;
    pauses = freshPauses();
    listedNanos = scheduler.clock().nanos();
    Listing<Entry> now = entries.begin(found);
    listener.listed(now);
    if (now.revision() < heard) {
      rest(Duration.ofNanos(tookNanos));
    } else {
      heard = now.revision();
      behind = false;
      in(interval, this::read);
    }
  }

  private void failed(@Nullable Throwable why) {
    cached = null; // The store may come back with other data.
    listener.failed(Failures.text(why));
    in(pauses.next(), bucket == null ? this::connect : this::read);
  }

  /** Reads again, and not before {@code time} has passed, whatever changes meanwhile. */
  private void rest(Duration time) {
    in(time, this::read);
    resting = true;
  }

  /** One thing at a time is waited for; the newer one counts. */
  private void in(Duration time, Runnable next) {
    resting = false;
    patient = false;
    Runnable due =
        () -> {
          resting = false;
          next.run();
        };
    timer.begun(scheduler.schedule(time, () -> post(due))::cancel);
  }

  /** What a closed view still wanted to do is dropped: its scheduler may be closed, too. */
  private void post(Runnable task) {
    if (!isClosed()) {
      mailbox.execute(
          () -> {
            if (!isClosed()) {
              task.run();
            }
          });
    }
  }
}
