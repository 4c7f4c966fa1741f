package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Clock;
import io.holdfast.locks.LossReason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the minimum and maximum time of one hold on the monotonic clock, from when this process
 * saw the grant. Thread-safe.
 */
public final class HoldClock {
  private final Clock clock;
  private volatile @Nullable Limit minimum;
  private volatile @Nullable Limit maximum;

  private record Limit(Duration time, long began) {}

  public HoldClock(Clock clock, HoldTimes times) {
    this.clock = clock;
    restart(times);
  }

  private @Nullable Limit fromNow(@Nullable Duration time) {
    return time == null || time.isZero() ? null : new Limit(time, clock.nanos());
  }

  /** Replaces both times, counted from now. */
  void restart(HoldTimes times) {
    minimum = fromNow(times.shortest());
    restartMaximum(times);
  }

  /** Replaces the maximum time with that of {@code times}, counted from now. */
  void restartMaximum(HoldTimes times) {
    maximum = fromNow(times.longest());
  }

  /** Returns the loss reason once the maximum time has passed, or null. */
  @Nullable LossReason ended() {
    Limit max = maximum;
    return max != null && until(max.time, max.began).isZero()
        ? new LossReason.TimeUp(max.time)
        : null;
  }

  /** Returns the rest of the maximum hold time, or null if there is no maximum. */
  @Nullable Duration left() {
    Limit max = maximum;
    return max == null ? null : until(max.time, max.began);
  }

  /** Returns the maximum hold time, or null if there is none. */
  @Nullable Duration longest() {
    Limit max = maximum;
    return max == null ? null : max.time;
  }

  /** Limits {@code time} to the rest of the maximum hold time. */
  Duration atMost(Duration time) {
    Duration left = left();
    return left == null ? time : Durations.min(left, time);
  }

  /** Returns the rest of the minimum hold time, or zero. */
  Duration remainingMinimum() {
    Limit min = minimum;
    return min == null ? Duration.ZERO : until(min.time, min.began);
  }

  private Duration until(Duration end, long since) {
    long left = end.toNanos() - (clock.nanos() - since);
    return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
  }
}
