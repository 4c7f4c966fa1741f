package io.holdfast.raft.engine.internal.jraft;

import java.util.concurrent.TimeUnit;

/**
 * Lengthens an election by the time that votes take to store. A voter writes its vote file twice
 * before it replies, so on slow disks every election would otherwise time out. Thread-safe.
 */
final class SlowVotes {
  /** In writes: two by the voter, and two by a follower that learns the new term afterwards. */
  private static final int WRITES_PER_ELECTION = 4;

  private static final long MAX_WRITE_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private record Write(int millis, long endNanos) {}

  private volatile Write last = new Write(0, 0);

  /** Records a write of the vote file that has just ended. */
  void written(long beganNanos) {
    long now = System.nanoTime();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - beganNanos);
    last = new Write((int) Math.min(millis, MAX_WRITE_MILLIS), now);
  }

  /** Returns how much longer than usual an election takes on this node's disk. */
  int electionMillis() {
    return WRITES_PER_ELECTION * last.millis;
  }

  /** Returns {@link #electionMillis} while the last vote's election may be running, or else 0. */
  int allowanceMillis() {
    Write write = last;
    int millis = WRITES_PER_ELECTION * write.millis;
    return System.nanoTime() - write.endNanos < TimeUnit.MILLISECONDS.toNanos(millis) ? millis : 0;
  }
}
