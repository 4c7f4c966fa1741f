package io.holdfast.locks;

import java.util.List;

/**
 * The holders and waiters of an {@link Acquirable} at one revision.
 *
 * @param name the name of the read-write lock or semaphore
 * @param holders the holders of this side of the lock, or of the permits, in grant order
 * @param waiters the waiters, in arrival order
 * @param revision the bucket revision at which the status was read
 */
public record AccessStatus(
    String name, List<LockStatus.Holder> holders, List<LockStatus.Waiter> waiters, long revision) {
  /** Creates a status with immutable copies of the lists. */
  public AccessStatus {
    holders = List.copyOf(holders);
    waiters = List.copyOf(waiters);
  }
}
