package io.holdfast.locks;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What brings a waiter forward when nobody hands over to it, because a holder's or an earlier
 * waiter's lease has ended. After a tenth of the time to live, a second at most, it looks who is
 * before it in line and watches that key alone; from then on it asks once per time to live whether
 * that key and its own ticket are still there, which costs the same however long the line is.
 *
 * <p>A shorter wait does not pay for that, but for a {@link Glance}: where the holder seems to have
 * died long ago, the watch begins at once. Confined to the session's mailbox.
 */
final class Patience {
  private static final int SHORT_WAITS_PER_TTL = 10;

  /** Where leases are long, a lock that nobody hands over would stay free for long. */
  private static final Duration LONGEST_SHORT_WAIT = Duration.ofSeconds(1);

  private final Session session;
  private final String ticket;
  private final Glance glance;
  private final Runnable look;
  private final Consumer<Entry> event;
  private final Runnable gap;

  private Scheduler.Cancellation timer = () -> {};
  private Duration longestShortWait = LONGEST_SHORT_WAIT;
  private boolean armed;
  private boolean worn;
  private boolean over;
  private String watched = "";
  private @Nullable LockWatch watch;

  /**
   * Nothing happens before {@link #waitFor}.
   *
   * @param ticket the key of the waiter's own
   * @param look the line has to be looked at anew
   * @param event the key that was watched has changed
   * @param gap the watch has ended, or may have missed something
   */
  Patience(
      Session session,
      LockKeys keys,
      String ticket,
      Runnable look,
      Consumer<Entry> event,
      Runnable gap) {
    this.session = session;
    this.ticket = ticket;
    this.glance = new Glance(session, keys, ticket);
    this.look = look;
    this.event = event;
    this.gap = gap;
  }

  /** Waits for a change of {@code key}, which was found as it was at revision {@code seen}. */
  void waitFor(String key, long seen) {
    if (!worn) {
      if (!armed) {
        armed = true;
        beginShortWait();
      }
      return;
    }
    askLater();
    if (watch == null || !watched.equals(key)) {
      closeWatch();
      watched = key;
      var from = WatchOptions.key(key).from(WatchOptions.Start.from(seen + 1));
      watch = LockWatch.open(session, from, event, () -> {}, this::lost);
    }
  }

  /** Shortens the wait before watching, for a waiter that replaces one that gave up. */
  void shorten() {
    longestShortWait = Glance.AFTER;
  }

  /** Makes the next {@link #waitFor} open the watch without a wait. */
  void watchAtOnce() {
    worn = true;
  }

  private void beginShortWait() {
    Duration tenth = session.options.leaseTtl().dividedBy(SHORT_WAITS_PER_TTL);
    Duration shortWait = tenth.compareTo(longestShortWait) < 0 ? tenth : longestShortWait;
    if (shortWait.compareTo(Glance.AFTER) <= 0) {
      timer = session.after(shortWait, this::wornOut);
      return;
    }
    timer = session.after(Glance.AFTER, () -> glanceIn(shortWait));
  }

  private void glanceIn(Duration shortWait) {
    if (!over) {
      timer = session.after(shortWait.minus(Glance.AFTER), this::wornOut);
      glance.atHolder(shortWait, this::wornOut);
    }
  }

  private void wornOut() {
    if (!over && !worn) {
      worn = true;
      timer.cancel();
      look.run();
    }
  }

  private void askLater() {
    timer.cancel();
    timer = session.after(session.options.leaseTtl(), this::ask);
  }

  /** A lost event costs time, never liveness. */
  private void ask() {
    session.ask(
        bucket -> bucket.entriesAsync(watched, ticket), this::answered, error -> lookAgain());
  }

  private void answered(Listing<Entry> found) {
    if (found.items().size() == 2) {
      if (!over) {
        askLater();
      }
    } else {
      lookAgain();
    }
  }

  private void lookAgain() {
    if (!over) {
      look.run();
    }
  }

  private void lost() {
    closeWatch();
    gap.run();
  }

  /** The wait is over. */
  void end() {
    over = true;
    timer.cancel();
    closeWatch();
  }

  private void closeWatch() {
    watched = "";
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
