package io.holdfast.kv;

import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;

/**
 * The time to live of an entry, measured on the store's logical lease clock. Immutable.
 *
 * @param nanos the TTL in nanoseconds, 0 to use the bucket's TTL, or -1 to never expire
 */
public record Ttl(long nanos) {
  /** Uses the bucket's TTL. */
  public static final Ttl NONE = new Ttl(0);

  /** Never expires, regardless of the bucket's TTL. */
  public static final Ttl NEVER = new Ttl(-1);

  /**
   * Validates the TTL.
   *
   * @throws InvalidArgumentException if {@code nanos} is below -1
   */
  public Ttl {
    if (nanos < -1) {
      throw new InvalidArgumentException("time to live must not be negative: " + nanos + " ns");
    }
  }

  /**
   * Creates a TTL.
   *
   * @param duration from 1 ms to 292 years
   * @return the TTL
   * @throws InvalidArgumentException if the duration is out of range
   */
  public static Ttl of(Duration duration) {
    if (duration.compareTo(Duration.ofMillis(1)) < 0) {
      throw new InvalidArgumentException(
          "time to live must be at least 1 ms, got " + DurationText.display(duration));
    }
    try {
      return new Ttl(duration.toNanos());
    } catch (ArithmeticException e) {
      throw new InvalidArgumentException(
          "time to live is longer than 292 years: " + DurationText.display(duration));
    }
  }

  /** Returns whether this is an explicit duration rather than {@link #NONE} or {@link #NEVER}. */
  public boolean isFinite() {
    return nanos > 0;
  }
}
