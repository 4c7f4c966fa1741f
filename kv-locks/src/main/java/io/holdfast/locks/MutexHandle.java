package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import java.util.concurrent.CompletableFuture;

/** A hold of a {@link Mutex}. Thread-safe. */
public interface MutexHandle extends Hold {
  /**
   * Updates the value that other clients see, without changing the token.
   *
   * @param value the new value
   * @return a future that completes when it is stored; fails with {@link LockLostException} if the
   *     lock is not held
   */
  CompletableFuture<Void> updateValueAsync(Bytes value);

  /**
   * Calls {@link #updateValueAsync} and waits for the result.
   *
   * @param value the new value
   * @throws InterruptedException if interrupted while waiting
   */
  default void updateValue(Bytes value) throws InterruptedException {
    Waiting.on(updateValueAsync(value));
  }

  /**
   * Releases the lock to a chosen waiter, ahead of earlier ones. If that waiter has left, the first
   * waiter acquires the lock.
   *
   * @param next a waiter returned by {@link Locks#status}
   * @return a future with {@link ReleaseOutcome#HANDED_OVER} if {@code next} was granted the lock
   */
  CompletableFuture<ReleaseOutcome> releaseToAsync(LockStatus.Waiter next);
}
