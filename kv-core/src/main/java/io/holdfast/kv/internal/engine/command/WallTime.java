package io.holdfast.kv.internal.engine.command;

import java.time.Instant;

/** The leader's wall-clock time in nanoseconds since the epoch. Informational only. */
public record WallTime(long epochNanos) {
  /** A time that no clock reaches. */
  public static final WallTime NEVER = new WallTime(Long.MAX_VALUE);

  /** Converts an instant. */
  public static WallTime of(Instant time) {
    return new WallTime(time.getEpochSecond() * 1_000_000_000L + time.getNano());
  }

  /** Returns the time in milliseconds since the epoch. */
  public long epochMillis() {
    return Math.floorDiv(epochNanos, 1_000_000L);
  }

  /** Returns the time as an instant. */
  public Instant instant() {
    return Instant.ofEpochSecond(
        Math.floorDiv(epochNanos, 1_000_000_000L), Math.floorMod(epochNanos, 1_000_000_000L));
  }
}
