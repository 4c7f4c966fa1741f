package io.holdfast.locks;

/** The outcome of a release. */
public enum ReleaseOutcome {
  /**
   * The hold was released without a direct hand-over. Either there was no waiter, or waiters
   * acquire by themselves, as with read-write locks, semaphores and plain NATS.
   */
  RELEASED,
  /**
   * The same write granted the lock to the first waiter, or to the one passed to {@link
   * MutexHandle#releaseToAsync}. For a multi-lock, this applies to at least one mutex.
   */
  HANDED_OVER,
  /**
   * The hold was released, but the lock stays unavailable until its minimum hold time has passed.
   */
  RESTING,
  /** The hold had already been lost. */
  LOST
}
