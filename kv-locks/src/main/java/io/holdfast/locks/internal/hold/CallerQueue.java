package io.holdfast.locks.internal.hold;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers of one client that request one lock in the same way, oldest first; see "Overload" in
 * {@code docs/contributing/lock-protocol.md}. Confined to the session's mailbox.
 *
 * <p>Normally each caller has its own ticket. In an overload the callers share the tickets, of
 * which there are at least one and at most as many as callers. Either way a waiting caller has a
 * ticket working for it, and a grant finds a caller.
 */
final class CallerQueue {
  /** How often the oldest caller must miss the lock before it counts as overloaded. */
  private static final int MISSES = 3;

  /** Enough to keep the store's queue filled while granted tickets are being replaced. */
  private static final int SHARED_TICKETS = 4;

  /** An overload is over when the oldest caller has not given up for this long. */
  private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final Admission admission;
  private final Acquisition.Request first;
  private final Consumer<CallerQueue> onEmpty;
  private final Set<Entry> callers = new LinkedHashSet<>();

  /** The callers that wait for the acquire window, and know nothing about the lock yet. */
  private final Set<Entry> unsent = new LinkedHashSet<>();

  private int misses;
  private long lastGaveUp;

  /** How long the last caller that gave up as the oldest had waited, and its timeout. */
  private long lastWait;

  private long lastTimeout;
  private @Nullable SharedTickets shared;

  CallerQueue(Admission admission, Acquisition.Request first, Consumer<CallerQueue> onEmpty) {
    this.admission = admission;
    this.first = first;
    this.onEmpty = onEmpty;
  }

  Admission.Place enter(Acquisition.Request request, Caller caller) {
    var entry = new Entry(request, caller);
    callers.add(entry);
    if (shared == null) {
      entry.own.start();
      if (entry.own.isUnsent()) {
        unsent.add(entry);
      }
    } else {
      shared.refill();
      caller.queued();
    }
    return entry;
  }

  /**
   * Returns whether an overload has just ended. The present callers then get a ticket each, and
   * later ones need a new queue.
   */
  boolean retireIfRecovered() {
    if (shared == null || !isCalm()) {
      return false;
    }
    shared.limit = Integer.MAX_VALUE;
    shared.refill();
    return true;
  }

  private boolean isCalm() {
    return nanos() - lastGaveUp > RECOVERY_NANOS;
  }

  private void missed() {
    misses = isCalm() ? 1 : misses + 1;
    lastGaveUp = nanos();
    var anonymous = first.anonymous();
    if (misses >= MISSES && shared == null && anonymous != null) {
      shared = new SharedTickets(anonymous);
      unsent.clear();
      List.copyOf(callers).forEach(entry -> entry.caller.queued());
    }
  }

  private long nanos() {
    return admission.session.clock.nanos();
  }

  private Entry oldest() {
    return callers.iterator().next();
  }

  private Caller remove(Entry entry) {
    callers.remove(entry);
    unsent.remove(entry);
    if (callers.isEmpty()) {
      onEmpty.accept(this);
    }
    return entry.caller;
  }

  /** One caller, and the owner of its ticket until the tickets are shared. */
  private final class Entry implements Admission.Place, Ticket.Owner {
    final Caller caller;
    final Ticket own;
    private final long entered = nanos();

    Entry(Acquisition.Request request, Caller caller) {
      this.caller = caller;
      this.own = new Ticket(admission, request, this);
    }

    @Override
    public void leave() {
      if (!callers.contains(this)) {
        return;
      }
      boolean wasOldest = oldest() == this;
      if (wasOldest) {
        lastWait = nanos() - entered;
        lastTimeout = caller.timeoutNanos();
      }
      remove(this);
      if (shared == null) {
        own.cancel(wasOldest ? CallerQueue.this::missed : () -> {});
      } else {
        lastGaveUp = wasOldest ? nanos() : lastGaveUp;
        shared.trim();
      }
    }

    /** Returns whether the caller has left, or resembles the last one that did. */
    boolean isLeaving(long now) {
      return caller.hasLeft()
          || (Math.abs(now - entered - lastWait) < lastWait / 4
              && caller.timeoutNanos() / 2 < lastTimeout);
    }

    @Override
    public Caller caller() {
      return caller;
    }

    @Override
    public void sending() {
      unsent.remove(this);
      if (caller.hasLeft()) {
        leave();
      }
    }

    @Override
    public void queued() {
      caller.queued();
      var behind = List.copyOf(unsent);
      unsent.clear();
      behind.forEach(entry -> entry.caller.queued());
    }

    @Override
    public Caller ended(Ticket ticket, boolean granted) {
      return remove(this);
    }
  }

  /** The tickets of an overloaded queue, oldest first. */
  private final class SharedTickets implements Ticket.Owner {
    private final Acquisition.Request anonymous;
    private final Deque<Ticket> tickets = new ArrayDeque<>();
    int limit = SHARED_TICKETS;

    /** Takes over the callers' tickets, which keep their positions in the store. */
    SharedTickets(Acquisition.Request anonymous) {
      this.anonymous = anonymous;
      for (Entry entry : callers) {
        entry.own.passTo(this);
        tickets.add(entry.own);
      }
    }

    private int wanted() {
      return Math.min(limit, callers.size());
    }

    void refill() {
      while (tickets.size() < wanted()) {
        var ticket = new Ticket(admission, anonymous, this);
        tickets.add(ticket);
        ticket.start();
      }
    }

    /** Cancels the newest ticket, so that the head of the store's queue stays in place. */
    void trim() {
      if (tickets.size() > wanted()) {
        tickets.removeLast().cancel(() -> {});
      }
    }

    @Override
    public Caller ended(Ticket ticket, boolean granted) {
      tickets.remove(ticket);
      Caller caller = remove(granted ? next() : oldest());
      refill();
      return caller;
    }

    /** Returns the oldest caller that will stay to use the lock, or else the newest. */
    private Entry next() {
      long now = nanos();
      var each = callers.iterator();
      Entry entry = each.next();
      while (each.hasNext() && entry.isLeaving(now)) {
        entry = each.next();
      }
      return entry;
    }
  }
}
