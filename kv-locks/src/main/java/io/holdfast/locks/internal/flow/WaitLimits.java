package io.holdfast.locks.internal.flow;

/** How many callers may wait. {@link io.holdfast.locks.Locks} publishes these limits. */
public final class WaitLimits {
  /** The waiters for one lock, across all clients. */
  public static final int MAX_WAITERS = 50_000;

  /** The waiting calls of one client, across all locks. */
  public static final int MAX_PENDING_CALLS = 100_000;

  private WaitLimits() {}
}
