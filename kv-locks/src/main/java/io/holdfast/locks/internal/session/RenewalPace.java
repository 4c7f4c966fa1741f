package io.holdfast.locks.internal.session;

import java.time.Duration;

/** How a lease is renewed, and how often. */
enum RenewalPace {
  /** A conditional write of the lease key every third of the TTL. */
  WRITE,
  /** A keep-alive every third of the TTL, on a store that has no elections. */
  KEEP_ALIVE,
  /**
   * A keep-alive a tenth of the TTL after each reply, so that most of the TTL is left for a
   * failover. Clients that shared a log entry thus send together again, and wake the server once.
   */
  FREQUENT_KEEP_ALIVE;

  /** More frequent keep-alives would not save a lease that is shorter than an election. */
  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /** Returns the longest time between the sending of two renewals. */
  long intervalNanos(Duration ttl) {
    long third = ttl.toNanos() / 3;
    return this == FREQUENT_KEEP_ALIVE ? Math.min(third, pauseNanos(ttl) / 2 * 3) : third;
  }

  /** Returns the time from a reply to the next frequent keep-alive. */
  static long pauseNanos(Duration ttl) {
    return Math.max(MIN_PAUSE_NANOS, ttl.toNanos() / 10);
  }
}
