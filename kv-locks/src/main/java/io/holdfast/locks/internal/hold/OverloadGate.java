package io.holdfast.locks.internal.hold;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.flow.Patience;
import io.holdfast.locks.internal.flow.RecentMax;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queue of an overloaded lock short; see "Overload" in {@code
 * docs/contributing/lock-protocol.md}. In a FIFO queue that is longer than its callers' patience,
 * each waiter reaches the head as it leaves. So while callers miss a lock that changes hands, only
 * a few of them get a ticket. The others wait here in order, and those that can no longer be served
 * in time are passed over. Times are in nanoseconds. Confined to the session's mailbox.
 */
final class OverloadGate {
  /** How many callers must miss the lock before it counts as overloaded. */
  private static final int MISSES = 3;

  /** One ticket to be granted next, and one to keep the queue filled meanwhile. */
  private static final int MIN_TICKETS = 2;

  /** A client with no more waiters than this does not thin them out. */
  private static final int SHORT_QUEUE = 8;

  /** A caller with less time left would withdraw its new ticket at once. */
  private static final int READMISSION_LATENCIES = 4;

  private static final long MIN_SWEEP_INTERVAL = Duration.ofMillis(5).toNanos();
  private static final long MIN_MEMORY = Duration.ofSeconds(1).toNanos();

  /** A call that waits for the lock. */
  interface Caller {
    /** Lets the caller queue in the store. */
    void admit();

    /** Asks an admitted caller to {@linkplain AcquireAttempt#withdraw withdraw}. */
    void withdraw();

    /** Gives a place to a caller that was admitted without one. */
    void assign(Place place);

    /** Takes an admitted caller back if it has sent nothing yet, and returns whether so. */
    boolean recall();

    long startNanos();

    long timeoutNanos();
  }

  private final Session session;
  private final WindowBacklog backlog;
  private final Patience patience = new Patience();
  private final Set<Place> waiting = new LinkedHashSet<>();

  /** They get the lock after all if nobody else in this client wants it. */
  private final Set<Place> passedOver = new LinkedHashSet<>();

  /** The waiters without a place, such as those from before the overload. */
  private final Set<Caller> ungated = new LinkedHashSet<>();

  /** The recent time from admission to a grant. */
  private RecentMax queueTime = new RecentMax();

  /** The longest recent timeout of a caller that gave up. */
  private final RecentMax missedTimeout = new RecentMax();

  private int tickets;
  private int maxTickets = MIN_TICKETS;
  private int misses;
  private long lastGaveUp;
  private long lastMoved;

  /** How long a caller that gave up, or a grant, counts as a sign of overload. */
  private long memory;

  private boolean recheckScheduled;
  private boolean sweepScheduled;
  private boolean admitting;

  OverloadGate(Session session, WindowBacklog backlog) {
    this.session = session;
    this.backlog = backlog;
    this.lastGaveUp = session.clock.nanos();
    this.lastMoved = lastGaveUp;
  }

  /** Records that a caller timed out or cancelled after waiting for {@code age}. */
  void gaveUp(long timeout, long age, boolean cancelled) {
    forgetIfCalm();
    lastGaveUp = session.clock.nanos();
    memory = Math.max(MIN_MEMORY, 4 * age);
    missedTimeout.add(timeout);
    if (cancelled) {
      patience.cancelled(timeout, age);
    }
  }

  /** See {@link AttemptListener#missed}. */
  void missed() {
    forgetIfCalm();
    lastMoved = session.clock.nanos();
    misses = Math.min(MISSES, misses + 1);
    if (!sweepScheduled) {
      sweepAfter(0);
    }
  }

  /** Registers a caller that waits without a place. */
  void track(Caller caller) {
    ungated.add(caller);
  }

  void untrack(Caller caller) {
    ungated.remove(caller);
  }

  private void sweepAfter(long delay) {
    sweepScheduled = isOverloaded() && ungated.size() > SHORT_QUEUE;
    if (sweepScheduled) {
      session.afterUnlessClosed(Duration.ofNanos(delay), this::sweep);
    }
  }

  /**
   * Thins out the long queue from before the overload. Waiters that are about to leave withdraw
   * together, so that the head of the queue is stable until the next sweep.
   */
  private void sweep() {
    long now = session.clock.nanos();
    long reach = Math.min(32 * backlog.latency(), patience.of(missedTimeout.get()) / 4);
    for (Caller caller : List.copyOf(ungated)) {
      long remaining = patience.of(caller.timeoutNanos()) - (now - caller.startNanos());
      if (remaining > 0 && remaining < reach && !isPatient(caller) && ungated.remove(caller)) {
        new Place(caller).takeBack();
      }
    }
    sweepAfter(Math.max(MIN_SWEEP_INTERVAL, reach / 2));
  }

  private boolean isPatient(Caller caller) {
    return caller.timeoutNanos() / 2 >= missedTimeout.get();
  }

  private void forgetIfCalm() {
    long now = session.clock.nanos();
    if (misses > 0 && (now - lastGaveUp > memory || now - lastMoved > memory)) {
      misses = 0;
      maxTickets = MIN_TICKETS;
      queueTime = new RecentMax();
    }
  }

  private boolean isOverloaded() {
    forgetIfCalm();
    return misses >= MISSES;
  }

  /** Returns whether the lock is overloaded. If not, earlier callers are admitted first. */
  boolean appliesToNewCallers() {
    if (isOverloaded()) {
      return true;
    }
    admitWaiting();
    return false;
  }

  /**
   * Returns the place of a new caller, who must then call {@link Place#enter}, or null if it may
   * queue in the store at once.
   */
  @Nullable Place placeFor(Caller caller) {
    if (!isPatient(caller)) {
      return new Place(caller);
    }
    // A more patient caller keeps its position among all clients, and must not overtake here.
    while (!waiting.isEmpty()) {
      Place first = waiting.iterator().next();
      if (waiting.size() > maxTickets) {
        first.passOver();
      } else {
        first.admit();
      }
    }
    return null;
  }

  private void admitWaiting() {
    if (admitting) {
      return;
    }
    admitting = true;
    try {
      while (!waiting.isEmpty() && (tickets < maxTickets || !isOverloaded())) {
        Place first = waiting.iterator().next();
        if (waiting.size() > 1 && isOverloaded() && first.isTooLate()) {
          first.passOver();
        } else {
          first.admit();
        }
      }
      while (tickets == 0 && waiting.isEmpty() && !passedOver.isEmpty()) {
        passedOver.iterator().next().readmit();
      }
    } finally {
      admitting = false;
    }
    recheckLater();
  }

  /** Notices the end of the overload even if no caller arrives or leaves. */
  private void recheckLater() {
    if (!waiting.isEmpty() && !recheckScheduled) {
      recheckScheduled = true;
      session.afterUnlessClosed(
          Duration.ofNanos(MIN_MEMORY),
          () -> {
            recheckScheduled = false;
            admitWaiting();
          });
    }
  }

  /** The position of one caller, first in the client and then in the store. */
  final class Place {
    private final Caller caller;
    private final long start;
    private final long timeout;
    private Scheduler.Cancellation timer = () -> {};
    private boolean admitted;
    private long admittedAt;
    private boolean withdrawing;
    private boolean left;

    private Place(Caller caller) {
      this.caller = caller;
      this.start = caller.startNanos();
      this.timeout = caller.timeoutNanos();
    }

    void enter() {
      waiting.add(this);
      admitWaiting();
    }

    /** Returns whether the caller is kept from the store because others are ahead of it. */
    boolean isHeldBack() {
      return !admitted;
    }

    private long age() {
      return session.clock.nanos() - start;
    }

    private long remaining() {
      return patience.of(timeout) - age();
    }

    /** Requires twice the recent wait, but never more than a caller that has just arrived has. */
    private boolean isTooLate() {
      long needed = 2 * Math.max(queueTime.get(), backlog.latency());
      return remaining() < Math.min(needed, patience.of(timeout) / 4 * 3);
    }

    private void takeBack() {
      caller.assign(this);
      if (caller.recall()) {
        passOver();
      } else {
        takeTicket();
        withdrawing = true;
        caller.withdraw();
      }
    }

    private void takeTicket() {
      admitted = true;
      admittedAt = session.clock.nanos();
      tickets++;
    }

    /** The prediction was too cautious, or the lock has become faster. */
    private void readmit() {
      passedOver.remove(this);
      if (remaining() > READMISSION_LATENCIES * backlog.latency()) {
        timer.cancel();
        admit();
      }
    }

    private void admit() {
      passedOver.remove(this);
      waiting.remove(this);
      takeTicket();
      long margin = Math.min(2 * backlog.latency(), patience.of(timeout) / 4);
      if (isOverloaded() && remaining() > margin) {
        after(
            remaining() - margin,
            () -> {
              withdrawing = isOverloaded();
              if (withdrawing) {
                caller.withdraw();
              }
            });
      }
      caller.admit();
    }

    /** Sets the caller aside. If it was only expected to cancel, it queues later in any case. */
    private void passOver() {
      waiting.remove(this);
      if (!left) {
        passedOver.add(this);
      }
      long expected = patience.of(timeout);
      long outlived = expected + expected / 2;
      if (outlived < timeout) {
        after(Math.max(0, outlived - age()), this::admit);
      }
    }

    private void after(long delay, Runnable task) {
      timer =
          session.after(
              Duration.ofNanos(delay),
              () -> {
                if (!left) {
                  task.run();
                }
              });
    }

    /** Returns whether an attempt ended because it was withdrawn, and passes the caller over. */
    boolean passOverIfWithdrawn() {
      if (!withdrawing) {
        return false;
      }
      withdrawing = false;
      returnTicket(false);
      passOver();
      admitWaiting();
      return true;
    }

    /**
     * Removes a caller whose call has ended. An admitted one keeps its ticket until it is freed.
     */
    void leave() {
      left = true;
      timer.cancel();
      passedOver.remove(this);
      waiting.remove(this);
    }

    /** Makes room for the next caller, after a grant or the removal of the ticket. */
    void free(boolean granted) {
      if (admitted) {
        returnTicket(granted);
        admitWaiting();
      }
    }

    /** Adapts the number of tickets, so that they wait for about an eighth of the patience. */
    private void returnTicket(boolean granted) {
      long now = session.clock.nanos();
      long waited = now - admittedAt;
      admitted = false;
      tickets--;
      queueTime.add(waited);
      if (!granted) {
        maxTickets = Math.max(MIN_TICKETS, maxTickets / 2);
        return;
      }
      lastMoved = now;
      if (waited > patience.of(timeout) / 8) {
        maxTickets = Math.max(MIN_TICKETS, maxTickets - 1);
      } else if (!waiting.isEmpty() && waited < patience.of(timeout) / 16) {
        maxTickets++;
      }
    }
  }
}
