package io.holdfast.raft.internal.write;

import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.log.LogClock;
import io.holdfast.kv.time.Clock;
import java.time.Duration;

/**
 * A thread-safe {@link LogClock}. Followers resume it from each applied entry, so that write
 * deadlines use the same time base on every node.
 */
public final class LeaseClock {
  private final LogClock clock;
  private volatile LeaseTime last = LeaseTime.ZERO;

  /** Creates a clock that advances by at most {@code longestStep} between stamps. */
  public LeaseClock(Clock source, Duration longestStep) {
    this.clock = new LogClock(source, longestStep);
  }

  /** Resumes from the timestamps of the latest entry. */
  public synchronized void resume(WallTime wall, LeaseTime lease) {
    clock.resume(wall, lease);
    last = lease;
  }

  /** See {@link LogClock#tick}. */
  public synchronized LeaseTime tick() {
    LeaseTime now = clock.tick();
    last = now;
    return now;
  }

  /** Returns the timestamps for a batch sealed now; see {@link LogClock#stamp(WallTime)}. */
  public synchronized LogClock.Stamp stamp(WallTime majority) {
    var stamp = clock.stamp(majority);
    last = stamp.lease();
    return stamp;
  }

  /** Returns the lease time of the last stamp, which never decreases on a leader. */
  public LeaseTime lastLease() {
    return last;
  }
}
