package io.holdfast.locks;

import org.jspecify.annotations.Nullable;

/**
 * A task that runs while a lock is held.
 *
 * @param <T> the result type
 * @param <X> the exception type
 */
@FunctionalInterface
public interface GuardedTask<T extends @Nullable Object, X extends Exception> {
  /**
   * Runs the task. Pass {@code held.token()} to each protected resource, and return promptly when
   * interrupted.
   *
   * @param held the current hold
   * @return the result
   * @throws X if the task fails
   * @throws InterruptedException if interrupted, for example because the lock was lost
   */
  T run(MutexHandle held) throws X, InterruptedException;
}
