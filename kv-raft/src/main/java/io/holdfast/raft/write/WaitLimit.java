package io.holdfast.raft.write;

import io.holdfast.kv.time.Clock;
import java.time.Duration;

/**
 * The timeout for waiting for a leader, and separately for the outcome of a forwarded write.
 */
record WaitLimit(Clock clock, Duration longest) {
  /**
 * Returns the deadline of a wait that starts now, in clock nanoseconds.
 */
  long end() {
    return clock.nanos() + longest.toNanos();
  }

  /**
 * Returns whether the deadline has passed.
 */
  boolean isOver(long end) {
    return clock.nanos() - end >= 0;
  }
}
