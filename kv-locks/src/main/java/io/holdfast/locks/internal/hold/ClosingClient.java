package io.holdfast.locks.internal.hold;

import io.holdfast.locks.DrainReport;
import java.time.Duration;

/** What Holdfast's integrations need from its lock client at shutdown. */
public interface ClosingClient {
  KeptLocks keptLocks();

  /**
   * Leaves a lease with holds to expire after an error, even if the client closes. This is for
   * holders in other processes, which work until their deadline without learning of the loss.
   */
  void expireAfterErrors();

  /**
   * Like {@link io.holdfast.locks.Locks#drain}, but then waits for the store no longer than the
   * close timeout.
   */
  DrainReport drainBounded(Duration longest) throws InterruptedException;
}
