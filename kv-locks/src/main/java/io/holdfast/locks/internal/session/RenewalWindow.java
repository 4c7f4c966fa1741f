package io.holdfast.locks.internal.session;

import io.holdfast.kv.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Limits how many leases of one client have an unanswered renewing write. The others wait, the most
 * urgent first, and each waits only once. A slow store thus gets fewer renewals. Without the limit
 * it would also get their retries, and would fall behind until every lease had expired.
 *
 * <p>Confined to the session's mailbox.
 *
 * <p>If the store is too slow even for that, some leases are lost and left to expire, because
 * deleting them would delay more renewals. Explicit renewals get every other turn.
 */
final class RenewalWindow {
  /** Fills a server's batches, yet takes a slow store less than a retry interval to answer. */
  private static final int SIZE = 512;

  /** The sort key of a waiting renewal. The number separates equal deadlines. */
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
  private final Set<LeaseRenewal> awaitedLeases = new LinkedHashSet<>();
  private boolean callersTurn;
  private long submitted;
  private long roundTripNanos;

  RenewalWindow(Clock clock) {
    this.clock = clock;
  }

  /** Records how long the latest successful renewal took. */
  void recordRoundTrip(long nanos) {
    roundTripNanos = nanos;
  }

  /**
   * Sends a lease's renewal as soon as there is room, in place of one that is still waiting.
   *
   * @param deadlineNanos when the lease is lost without this renewal
   * @param awaited whether a caller is waiting for this renewal
   */
  void submit(LeaseRenewal lease, long deadlineNanos, boolean awaited) {
    var turn = new Turn(deadlineNanos, submitted++);
    Turn earlier = turns.put(lease, turn);
    if (earlier != null) {
      waiting.remove(earlier);
    }
    waiting.put(turn, lease);
    if (awaited) {
      awaitedLeases.add(lease);
    }
    sendWaiting();
  }

  /** Removes a lease's waiting renewal, if it has one. */
  void withdraw(LeaseRenewal lease) {
    awaitedLeases.remove(lease);
    Turn turn = turns.remove(lease);
    if (turn != null) {
      waiting.remove(turn);
    }
  }

  /**
   * Stops counting a lease's renewal as unanswered. {@link #sendWaiting} or {@link #submit} must
   * follow.
   */
  void freeSlot(LeaseRenewal lease) {
    unanswered.remove(lease);
  }

  boolean isFull() {
    return unanswered.size() >= SIZE;
  }

  void sendWaiting() {
    while (!isFull() && !waiting.isEmpty()) {
      // Every other turn is for a caller, whose long lease would otherwise wait behind all others.
      callersTurn = !callersTurn && !awaitedLeases.isEmpty();
      LeaseRenewal next = callersTurn ? awaitedLeases.iterator().next() : takeMostUrgent();
      withdraw(next);
      if (next.isWanted()) {
        unanswered.add(next);
        next.send();
      }
    }
  }

  /**
   * Prefers leases that can still be renewed in time, or else each renewal would arrive just too
   * late.
   */
  private LeaseRenewal takeMostUrgent() {
    var inTime = waiting.ceilingEntry(new Turn(clock.nanos() + roundTripNanos * 5 / 4, 0));
    var next = inTime == null ? waiting.firstEntry() : inTime;
    LeaseRenewal lease = next.getValue();
    waiting.remove(next.getKey());
    return lease;
  }
}
