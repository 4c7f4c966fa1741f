package io.holdfast.locks.internal.session;

import io.holdfast.kv.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Limits how many leases of one client have an unanswered renewal. The others wait, the most urgent
 * first, and each waits only once. A slow store thus gets fewer renewals. Without the limit it
 * would also get their retries, and would fall behind until every lease had expired.
 *
 * <p>Confined to the session's mailbox.
 */
final class RenewalWindow {
  /** Fills a server's batches, yet takes a slow store less than a retry interval to answer. */
  private static final int SIZE = 512;

  /** A place in the queue. The number separates equal deadlines. */
  private record Turn(long deadlineNanos, long number) implements Comparable<Turn> {
    @Override
    public int compareTo(Turn other) {
      // A monotonic clock may wrap around.
      long difference = deadlineNanos - other.deadlineNanos;
      return difference == 0 ? Long.compare(number, other.number) : Long.signum(difference);
    }
  }

  private final Clock clock;
  private final Set<LeaseRenewal> unanswered = new HashSet<>();
  private final TreeMap<Turn, LeaseRenewal> waiting = new TreeMap<>();
  private final Map<LeaseRenewal, Turn> turns = new HashMap<>();
  private long submitted;
  private long roundTripNanos;

  RenewalWindow(Clock clock) {
    this.clock = clock;
  }

  /** Records how long the latest successful renewal took. */
  void recordRoundTrip(long nanos) {
    roundTripNanos = nanos;
  }

  /** Sends a lease's renewal as soon as there is room, in place of one that is still waiting. */
  void submit(LeaseRenewal lease, long deadlineNanos) {
    withdraw(lease);
    var turn = new Turn(deadlineNanos, submitted++);
    turns.put(lease, turn);
    waiting.put(turn, lease);
    sendWaiting();
  }

  /** Frees the room of a lease whose latest renewal has succeeded or failed. */
  void answered(LeaseRenewal lease) {
    unanswered.remove(lease);
    sendWaiting();
  }

  /** Forgets a lease that has ended. */
  void remove(LeaseRenewal lease) {
    withdraw(lease);
    answered(lease);
  }

  boolean hasBacklog() {
    return unanswered.size() >= SIZE;
  }

  private void withdraw(LeaseRenewal lease) {
    Turn turn = turns.remove(lease);
    if (turn != null) {
      waiting.remove(turn);
    }
  }

  private void sendWaiting() {
    while (unanswered.size() < SIZE && !waiting.isEmpty()) {
      LeaseRenewal next = takeNext();
      if (next.isWanted()) {
        unanswered.add(next);
        next.send();
      }
    }
  }

  /** Prefers leases that can still be renewed in time, or else each renewal would just miss. */
  private LeaseRenewal takeNext() {
    Turn inTime = waiting.ceilingKey(new Turn(clock.nanos() + roundTripNanos * 5 / 4, 0));
    LeaseRenewal next =
        Objects.requireNonNull(waiting.remove(inTime == null ? waiting.firstKey() : inTime));
    turns.remove(next);
    return next;
  }
}
