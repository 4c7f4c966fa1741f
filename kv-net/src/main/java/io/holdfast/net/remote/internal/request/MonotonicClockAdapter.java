package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * Adapts the monotonic clock to {@code java.time}, so that wall clock changes do not affect the
 * circuit breaker.
 */
final class MonotonicClockAdapter extends java.time.Clock {
  private final Clock clock;
  private final ZoneId zone;

  MonotonicClockAdapter(Clock clock) {
    this(clock, ZoneOffset.UTC);
  }

  private MonotonicClockAdapter(Clock clock, ZoneId zone) {
    this.clock = clock;
    this.zone = zone;
  }

  @Override
  public ZoneId getZone() {
    return zone;
  }

  @Override
  public java.time.Clock withZone(ZoneId other) {
    return new MonotonicClockAdapter(clock, other);
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochSecond(0, clock.nanos());
  }
}
