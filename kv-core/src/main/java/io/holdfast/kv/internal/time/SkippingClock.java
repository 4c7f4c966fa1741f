package io.holdfast.kv.internal.time;

import io.holdfast.kv.time.Clock;

/**
 * The clock of a test, which skips idle time, because renewing leases through weeks takes minutes.
 * It skips no timer that is long or {@link Punctual}. Holdfast's short timers only maintain and
 * check, so one late run stands for all that were skipped.
 */
public interface SkippingClock extends Clock {
  /** A timer's task that must run on time, however short its delay. */
  @FunctionalInterface
  interface Punctual extends Runnable {}

  /** Returns a clock that stands still during skips, so that they end no lease. */
  Clock withoutSkips();

  /** Returns the clock by which leases age, which outside tests is {@code clock} itself. */
  static Clock forLeases(Clock clock) {
    return clock instanceof SkippingClock skipping ? skipping.withoutSkips() : clock;
  }
}
