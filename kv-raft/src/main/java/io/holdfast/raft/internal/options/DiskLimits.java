package io.holdfast.raft.internal.options;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;

/**
 * Time limits for disk operations.
 *
 * @param slow the duration after which an operation is logged, at least 1 ms
 * @param hung the duration after which the store stops; must exceed {@code slow}
 */
public record DiskLimits(Duration slow, Duration hung) {
  /** Logs after 1 second and stops after 20 seconds. */
  public static final DiskLimits DEFAULT =
      new DiskLimits(Duration.ofSeconds(1), Duration.ofSeconds(20));

  /** Checks the ranges. */
  public DiskLimits {
    if (slow.compareTo(Duration.ofMillis(1)) < 0 || hung.compareTo(slow) <= 0) {
      throw new InvalidArgumentException(
          ("invalid disk limits (slow after %s, hung after %s): slow must be at least 1 ms"
                  + " and less than hung")
              .formatted(DurationText.display(slow), DurationText.display(hung)));
    }
  }

  /**
   * Sets the hung limit and caps the slow limit at half of it.
   *
   * @param other the new hung limit
   * @return a copy with the new setting
   */
  public DiskLimits hungAfter(Duration other) {
    var half = other.dividedBy(2);
    return new DiskLimits(Durations.min(slow, half), other);
  }
}
