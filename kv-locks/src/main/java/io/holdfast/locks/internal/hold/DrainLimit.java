package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.Durations;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;

/** Limits the end of a drain, because retries at a store that is down outlast the lease. */
public final class DrainLimit {
  private DrainLimit() {}

  /** Returns how long a drain waits for the store after its timeout. */
  public static Duration of(LocksOptions options) {
    Duration ttl = options.leaseTtl();
    return Durations.max(ttl, options.closeTimeout());
  }
}
