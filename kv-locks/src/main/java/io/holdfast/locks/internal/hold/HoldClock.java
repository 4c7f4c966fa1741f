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
  private final Duration shortest;
  private final long began;
  private volatile @Nullable Maximum maximum;

  private record Maximum(Duration longest, long began) {}

  public HoldClock(Clock clock, HoldTimes times) {
    this.clock = clock;
    this.shortest = times.shortest();
    this.began = times.equals(HoldTimes.ANY) ? 0 : clock.nanos();
    this.maximum = maximum(times, began);
  }

  private static @Nullable Maximum maximum(HoldTimes times, long began) {
    Duration longest = times.longest();
    return longest == null ? null : new Maximum(longest, began);
  }

  /** Replaces the maximum time with that of {@code times}, counted from now. */
  void restartMaximum(HoldTimes times) {
    maximum = maximum(times, clock.nanos());
  }

  /** Returns the loss reason once the maximum time has passed, or null. */
  @Nullable LossReason ended() {
    Maximum max = maximum;
    return max != null && until(max.longest, max.began).isZero()
        ? new LossReason.TimeUp(max.longest)
        : null;
  }

  /** Returns the rest of the maximum hold time, or null if there is no maximum. */
  @Nullable Duration left() {
    Maximum max = maximum;
    return max == null ? null : until(max.longest, max.began);
  }

  /** Returns the maximum hold time, or null if there is none. */
  @Nullable Duration longest() {
    Maximum max = maximum;
    return max == null ? null : max.longest;
  }

  /** Limits {@code time} to the rest of the maximum hold time. */
  Duration atMost(Duration time) {
    Duration left = left();
    return left == null ? time : Durations.min(left, time);
  }

  /** Returns the rest of the minimum hold time, or zero. */
  Duration remainingMinimum() {
    return shortest.isZero() ? Duration.ZERO : until(shortest, began);
  }

  private Duration until(Duration end, long since) {
    long left = end.toNanos() - (clock.nanos() - since);
    return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
  }
}
