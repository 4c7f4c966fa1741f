package io.holdfast.kv.internal.time;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter of 50% in either direction, so that clients do not retry in
 * lockstep. Not thread-safe.
 */
public final class Backoff {
  private final RandomGenerator random;
  private final long longestNanos;
  private long nextNanos;

  /**
   * Creates a backoff whose base delay doubles on each attempt.
   *
   * @param first the initial base delay, which must be positive
   * @param longest the maximum base delay
   * @param random the source of jitter
   */
  public Backoff(Duration first, Duration longest, RandomGenerator random) {
    this.random = random;
    this.longestNanos = longest.toNanos();
    this.nextNanos = first.toNanos();
  }

  /** Returns the delay before the next attempt. */
  public Duration next() {
    long pause = nextNanos / 2 + (long) (random.nextDouble() * nextNanos);
    nextNanos = Math.min(longestNanos, nextNanos * 2);
    return Duration.ofNanos(pause);
  }
}
