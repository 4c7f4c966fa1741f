package io.holdfast.raft.internal.engine.jraft;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides how many entries a new node may lack when it becomes a voter (guarantee G32).
 *
 * <p>JRaft's margin is a fixed number of entries of any size, which can take minutes to send. It
 * rereads the margin after each election timeout, so this class divides the wait into rounds (Raft
 * dissertation, section 4.2.1). A node may lack only as many entries as were written in the last
 * round, and so has all earlier ones. A margin of 0 would keep a distant node out of a busy
 * cluster. Thread-safe.
 */
final class CatchUpRounds {
  private final long roundNanos;
  private final LongSupplier lastIndex;
  private final LongSupplier nanos;
  private long startNanos;
  private long startIndex;
  private int margin;

  CatchUpRounds(Duration round, LongSupplier lastIndex, LongSupplier nanos) {
    this.roundNanos = round.toNanos();
    this.lastIndex = lastIndex;
    this.nanos = nanos;
    this.startNanos = nanos.getAsLong() - 2 * roundNanos;
  }

  /** Returns the margin for the round that starts now. Nodes that join together share a round. */
  synchronized int margin() {
    long elapsed = nanos.getAsLong() - startNanos;
    if (elapsed >= roundNanos / 2) {
      long last = lastIndex.getAsLong();
      boolean first = elapsed >= 2 * roundNanos;
      margin = first ? 0 : (int) Math.max(0, last - startIndex);
      startNanos += elapsed;
      startIndex = last;
    }
    return margin;
  }
}
