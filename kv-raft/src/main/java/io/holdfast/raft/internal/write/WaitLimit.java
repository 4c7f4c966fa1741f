package io.holdfast.raft.internal.write;

import io.holdfast.kv.time.Clock;
import java.time.Duration;

/** The timeout for waiting for a leader, and separately for the outcome of a forwarded write. */
record WaitLimit(Clock clock, Duration timeout) {
  /** Returns the deadline of a wait that starts now, in clock nanoseconds. */
  long deadline() {
    return clock.nanos() + timeout.toNanos();
  }

  /** Returns how long ago the wait with this deadline started. */
  long waitedNanos(long deadline) {
    return deadline() - deadline;
  }

  /** Returns whether the deadline has passed. */
  boolean isExpired(long deadline) {
    return clock.nanos() - deadline >= 0;
  }
}
