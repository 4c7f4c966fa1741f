package io.holdfast.raft.internal.options;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;

/**
 * The schedule for verifying a running node's file checksums.
 *
 * @param period the delay before the first pass and between passes, at least 1 ms
 * @param bytesPerSecond the maximum average read rate, at least 4096
 */
public record ScrubOptions(Duration period, long bytesPerSecond) {
  /** One pass per hour at 4 MiB/s, which takes about half a minute for 128 MiB of files. */
  public static final ScrubOptions DEFAULT = new ScrubOptions(Duration.ofHours(1), 4L << 20);

  /** Checks the ranges. */
  public ScrubOptions {
    if (period.compareTo(Duration.ofMillis(1)) < 0 || bytesPerSecond < 4096) {
      throw new InvalidArgumentException(
          ("invalid scrub period %s or rate of %s bytes per second: expected at least 1 ms"
                  + " and 4096 bytes")
              .formatted(DurationText.display(period), bytesPerSecond));
    }
  }

  /**
   * Sets the delay between passes.
   *
   * @param other at least 1 ms
   * @return a copy with the new setting
   */
  public ScrubOptions every(Duration other) {
    return new ScrubOptions(other, bytesPerSecond);
  }
}
