package io.holdfast.election.internal;

import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;

/** Delays the next attempt after campaigns, terms or tasks that end quickly. Not thread-safe. */
public final class CampaignBackoff {
  /**
   * The number of TTLs after which a run counts as stable; longer than it takes to lose a lease.
   */
  private static final int LASTING = 3;

  private final LocksOptions options;
  private Backoff pauses;
  private int consecutive;
  private long began;

  public CampaignBackoff(LocksOptions options) {
    this.options = options;
    reset();
  }

  /** Records the start of a run. */
  public void begin() {
    began = options.scheduler().clock().nanos();
  }

  /**
   * Records the end of a run and returns the delay before the next, which is zero after a stable
   * run.
   */
  public Duration end() {
    if (options.scheduler().clock().nanos() - began >= options.leaseTtl().toNanos() * LASTING) {
      reset();
      return Duration.ZERO;
    }
    consecutive++;
    return pauses.next();
  }

  /** Forgets the short runs so far. */
  public void reset() {
    consecutive = 0;
    pauses = new Backoff(options.leaseTtl().dividedBy(100), options.leaseTtl(), options.random());
  }

  /** Returns the number of consecutive short runs. */
  int consecutive() {
    return consecutive;
  }
}
