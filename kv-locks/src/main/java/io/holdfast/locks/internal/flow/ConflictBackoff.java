package io.holdfast.locks.internal.flow;

import io.holdfast.kv.internal.time.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Spreads out the retries of callers that compete for one compare-and-set. Without it, n
 * simultaneous callers need up to n attempts each. Not thread-safe.
 */
public final class ConflictBackoff {
  private static final int IMMEDIATE_RETRIES = 2;

  private final Backoff backoff;
  private int conflicts;

  /** Creates the backoff of one caller. */
  public ConflictBackoff(RandomGenerator random) {
    this.backoff = new Backoff(Duration.ofMillis(8), Duration.ofMillis(500), random);
  }

  /** Returns the delay before the next attempt. */
  public Duration next() {
    return conflicts++ < IMMEDIATE_RETRIES ? Duration.ZERO : backoff.next();
  }
}
