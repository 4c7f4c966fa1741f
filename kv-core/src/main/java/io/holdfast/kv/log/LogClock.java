package io.holdfast.kv.log;

import io.holdfast.kv.command.LeaseTime;
import io.holdfast.kv.command.WallTime;
import io.holdfast.kv.time.Clock;
import java.time.Duration;

/**
 * Timestamps a leader's log entries with strictly increasing wall-clock time, and with lease time
 * that resumes from the last entry (guarantee G25). Confined to the thread that seals batches.
 *
 * <p>Lease time advances by at most {@code longestStep} between stamps, so renewals delayed by a
 * leader pause are applied before their leases expire. Call {@link #stamp} at least twice per step,
 * even when idle, or lease time runs slow.
 */
public final class LogClock {
  private final Clock clock;
  private final long longestStepNanos;

  private long lastStampNanos;
  private long wallEpochNanos;
  private long leaseNanos;

  /** Creates a clock that starts at lease time zero. */
  public LogClock(Clock clock, Duration longestStep) {
    this.clock = clock;
    this.longestStepNanos = longestStep.toNanos();
    this.lastStampNanos = clock.nanos();
  }

  /**
   * Resumes from the last applied entry when this node becomes leader. Time since that entry is not
   * counted.
   */
  public void resume(WallTime lastWall, LeaseTime lastLease) {
    wallEpochNanos = lastWall.epochNanos();
    leaseNanos = lastLease.nanos();
    lastStampNanos = clock.nanos();
  }

  /** Returns the current time. The wall-clock part is greater than in any previous stamp. */
  public Stamp stamp() {
    long now = clock.nanos();
    leaseNanos += Math.min(Math.max(0, now - lastStampNanos), longestStepNanos);
    lastStampNanos = now;
    var wall = clock.wallTime();
    wallEpochNanos =
        Math.max(wallEpochNanos + 1, wall.getEpochSecond() * 1_000_000_000L + wall.getNano());
    return new Stamp(new WallTime(wallEpochNanos), new LeaseTime(leaseNanos));
  }

  /** The wall-clock and lease time of one instant. */
  public record Stamp(WallTime wall, LeaseTime lease) {}
}
