package io.holdfast.locks.internal.hold;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The time limits of a hold.
 *
 * @param shortest how long the lock stays unavailable even if it is released, or zero
 * @param longest when the hold ends automatically, or null for no limit
 */
public record HoldTimes(Duration shortest, @Nullable Duration longest) {
  /** No limits. */
  public static final HoldTimes ANY = new HoldTimes(Duration.ZERO, null);

  private static final Duration MIN = Duration.ofMillis(1);
  private static final Duration MAX = Duration.ofDays(365);

  public HoldTimes atLeast(String lock, Duration time) {
    return checked(lock, new HoldTimes(inRange(lock, "minimum", time), longest));
  }

  public HoldTimes atMost(String lock, Duration time) {
    return checked(lock, new HoldTimes(shortest, inRange(lock, "maximum", time)));
  }

  private static Duration inRange(String lock, String which, Duration time) {
    if (time.compareTo(MIN) < 0 || time.compareTo(MAX) > 0) {
      throw new InvalidArgumentException(
          which
              + " hold time of lock '"
              + lock
              + "' must be 1 ms to 365 days, got "
              + DurationText.of(time));
    }
    return time;
  }

  private static HoldTimes checked(String lock, HoldTimes times) {
    if (times.longest != null && times.shortest.compareTo(times.longest) > 0) {
      throw new InvalidArgumentException(
          "lock '"
              + lock
              + "' cannot be held at least "
              + DurationText.of(times.shortest)
              + " and at most "
              + DurationText.of(times.longest));
    }
    return times;
  }
}
