package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.internal.Durations;
import java.time.Duration;

/**
 * Lease clock settings shared by all log implementations.
 *
 * <p>A larger maximum step would count more of a process pause against leases; a smaller one would
 * slow the clock on a busy machine. With these values, ticks can be consistently 450 ms late
 * without losing time (guarantee G26), and a single pause cannot expire a lease of 1 s or more that
 * is renewed at a third of its TTL (guarantee G25).
 */
public final class ClockPolicy {
  /** The interval between expiry checks, which bounds expiry delay apart from scheduling. */
  public static final Duration TICK = Duration.ofMillis(50);

  /** The maximum lease time that can elapse during a single process pause. */
  public static final Duration LONGEST_STEP = TICK.multipliedBy(10);

  /**
   * How often an idle durable log records lease time while expiries are pending. A restart or new
   * leader resumes from the last entry, which extends leases by at most this amount.
   */
  public static final Duration NOTED_EVERY = Duration.ofSeconds(10);

  private ClockPolicy() {}

  /**
   * Returns when an idle log records lease time next. A new leader does so more often than {@link
   * #NOTED_EVERY}, so that four fifths of its term count, however soon it ends (guarantee G26).
   *
   * @param led how long the leader had led at the last entry
   */
  public static Duration untilNextNote(Duration led) {
    return Durations.min(NOTED_EVERY, Durations.max(TICK, Duration.ofNanos(led.toNanos() / 4)));
  }
}
