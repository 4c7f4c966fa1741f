package io.holdfast.raft.internal.engine.jraft;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets an election finish when votes are slow to store, without judging it by an earlier one: a
 * candidate whose elections time out twice waits longer in each further one, up to 15 election
 * timeouts, until a leader is known. Thread-safe.
 */
public final class ElectionTimes {
  private static final int MAX_DOUBLINGS = 3;

  private record Write(int millis, long endNanos) {}

  private final Duration timeout;
  private final AtomicInteger candidacies = new AtomicInteger();
  private volatile Write last = new Write(0, 0);

  public ElectionTimes(Duration electionTimeout) {
    this.timeout = electionTimeout;
  }

  /** Records a write of the vote file that has just ended. */
  void written(long beganNanos) {
    long now = System.nanoTime();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - beganNanos);
    last = new Write((int) Math.min(millis, Integer.MAX_VALUE / 2), now);
  }

  void becameCandidate() {
    candidacies.incrementAndGet();
  }

  void leaderKnown() {
    candidacies.set(0);
  }

  /** Returns how much longer than the timeout a candidate may wait for votes. */
  int backoffMillis() {
    // One failure is usually a split vote, which more time would not help.
    int doublings = Math.min(Math.max(0, candidacies.get() - 1), MAX_DOUBLINGS);
    return (int) (2 * timeout.toMillis() * ((1 << doublings) - 1));
  }

  /**
   * Returns the duration of a write that ended less than one timeout ago, or else 0. JRaft hears no
   * leader while it writes, and must not count that time as silence.
   */
  int deafMillis() {
    Write write = last;
    return System.nanoTime() - write.endNanos < timeout.toNanos() ? write.millis : 0;
  }
}
