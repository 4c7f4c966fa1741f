package io.holdfast.shedlock;

import io.holdfast.kv.HoldfastException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * ShedLock's handle to a lock. It can be unlocked once, or extended once to get a new handle. It
 * can still be unlocked after a failed extension. Thread-safe.
 */
final class TaskLock implements SimpleLock {
  private final TaskHold hold;
  private final AtomicBoolean used = new AtomicBoolean();

  TaskLock(TaskHold hold) {
    this.hold = hold;
  }

  @Override
  public void unlock() {
    if (used.getAndSet(true)) {
      throw alreadyUsed();
    }
    hold.unlock();
    ThreadTasks.forgetUnlocked();
  }

  /**
   * Restarts both durations from now.
   *
   * @return a new handle, or empty if the lock was lost or {@code lockAtMostFor} has elapsed
   * @throws LockException if the store is unreachable; the lock is still held, possibly with the
   *     new durations
   */
  @Override
  public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
    if (used.get()) {
      throw alreadyUsed();
    }
    if (lockAtLeastFor.isNegative() || lockAtLeastFor.compareTo(lockAtMostFor) > 0) {
      throw new IllegalArgumentException(
          "cannot extend %s: lockAtLeastFor must be between zero and lockAtMostFor (%s), got %s"
              .formatted(this, lockAtMostFor, lockAtLeastFor));
    }
    try {
      if (!hold.extend(lockAtMostFor, lockAtLeastFor)) {
        return Optional.empty();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException("interrupted while extending " + this, e);
    } catch (HoldfastException e) {
      throw new LockException(this + " could not be extended: " + e.getMessage(), e);
    }
    used.set(true);
    return Optional.of(new TaskLock(hold));
  }

  private IllegalStateException alreadyUsed() {
    return new IllegalStateException(this + " has already been unlocked or extended");
  }

  @Override
  public String toString() {
    return "lock '" + hold.name() + "'";
  }
}
