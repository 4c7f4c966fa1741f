package io.holdfast.locks.internal.hold;

import io.holdfast.kv.time.Clock;
import io.holdfast.locks.LossReason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the minimum and maximum time of one hold on the monotonic clock, from when this process
 * saw the grant. Immutable.
 */
public final class HoldSpan {
  private final Clock clock;
  private final HoldTimes times;
  private final long began;

  public HoldSpan(Clock clock, HoldTimes times) {
    this.clock = clock;
    this.times = times;
    this.began = times.equals(HoldTimes.ANY) ? 0 : clock.nanos();
  }

  /** Returns the loss reason once the maximum time has passed, or null. */
  @Nullable LossReason ended() {
    Duration longest = times.longest();
    return longest != null && until(longest).isZero() ? new LossReason.TimeUp(longest) : null;
  }

  /** Returns the rest of the maximum hold time, or null if there is no maximum. */
  @Nullable Duration left() {
    Duration longest = times.longest();
    return longest == null ? null : until(longest);
  }

  /** Limits {@code time} to the rest of the maximum hold time. */
  Duration atMost(Duration time) {
    Duration left = left();
    return left != null && left.compareTo(time) < 0 ? left : time;
  }

  /** Returns the rest of the minimum hold time, or zero. */
  Duration remainingMinimum() {
    return times.shortest().isZero() ? Duration.ZERO : until(times.shortest());
  }

  private Duration until(Duration end) {
    long left = end.toNanos() - (clock.nanos() - began);
    return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
  }
}
