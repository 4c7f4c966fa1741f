package io.holdfast.locks.internal.hold;

import io.holdfast.locks.DrainReport;
import io.holdfast.locks.Locks;
import java.time.Duration;

/** What Holdfast's integrations need from its lock client at shutdown. */
public interface ClosingClient {
  KeptLocks keptLocks();

  /** Like {@link Locks#drain}, but then waits for the store no longer than the close timeout. */
  DrainReport drainBounded(Duration longest) throws InterruptedException;
}
