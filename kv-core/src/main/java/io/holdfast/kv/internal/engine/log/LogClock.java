package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.time.Clock;
import java.time.Duration;

/**
 * Timestamps a leader's log entries with strictly increasing wall-clock time, and with lease time
 * that resumes from the last entry (guarantee G25). Confined to the thread that seals batches.
 *
 * <p>Lease time advances by at most {@code longestStep} between stamps, so renewals delayed by a
 * leader pause are applied before their leases expire. Call {@link #tick} at least twice per step,
 * even when idle, or lease time runs slow.
 */
public final class LogClock {
  /** How far a leader's clock may be ahead of the majority's, and still give the stamps. */
  public static final Duration MAX_LEAD = Duration.ofMinutes(5);

  /** Less than any restore takes. Within it, logs stay readable for release 0.12.0. */
  private static final long IGNORED_LEAD_MILLIS = 1_000;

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

  /** Advances the lease time alone, so that a wrong clock leaves no trace without a write. */
  public LeaseTime tick() {
    long now = clock.nanos();
    leaseNanos += Math.min(Math.max(0, now - lastStampNanos), longestStepNanos);
    lastStampNanos = now;
    return new LeaseTime(leaseNanos);
  }

  /** Returns the current time. The wall-clock part is greater than in any previous stamp. */
  public Stamp stamp() {
    return stamp(WallTime.NEVER);
  }

  /**
   * Like {@link #stamp()}, but ignores this clock if it is over {@link #MAX_LEAD} ahead.
   *
   * @param majority the latest time that the clocks of a majority of the voters have reached
   */
  public Stamp stamp(WallTime majority) {
    long own = WallTime.of(clock.wallTime()).epochNanos();
    long agreed = Math.min(own, majority.epochNanos());
    wallEpochNanos = Math.max(wallEpochNanos + 1, own - agreed > MAX_LEAD.toNanos() ? agreed : own);
    return new Stamp(new WallTime(wallEpochNanos), tick(), new WallTime(agreed));
  }

  /**
   * The times of one instant.
   *
   * @param wall the store's time, which stays ahead after a clock was
   * @param clock the time on the clocks now
   */
  public record Stamp(WallTime wall, LeaseTime lease, WallTime clock) {
    /** Returns whether the store's time is ahead, so that {@link #dated} changes commands. */
    public boolean isAhead() {
      return wall.epochMillis() - clock.epochMillis() > IGNORED_LEAD_MILLIS;
    }

    /**
     * Returns the command to log. A bucket that took its incarnation from a time in the future
     * would have greater fencing tokens than after a restore (guarantee G46).
     */
    public Command dated(Command command) {
      return command instanceof Command.CreateBucket create && isAhead()
          ? new Command.CreateBucketAt(create.config(), clock.epochMillis())
          : command;
    }
  }
}
