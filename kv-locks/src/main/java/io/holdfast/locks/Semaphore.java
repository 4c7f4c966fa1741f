package io.holdfast.locks;

import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed counting semaphore. A hold has one permit, or {@linkplain #permits several}, which
 * are freed when it is released or its lease ends. Thread-safe.
 *
 * <p>A semaphore limits concurrency but does not protect data: permits are held concurrently, so a
 * lower fencing token is not necessarily stale.
 *
 * <p>While the semaphore has a holder or a waiter, all callers must specify the same number of
 * permits, and another number fails with {@link io.holdfast.kv.InvalidArgumentException}. To change
 * the number in a rolling deployment, use {@link #allowingOtherSizes}. An unused semaphore accepts
 * any number, and leaves nothing in the store after 15 seconds, unless it was resized: {@link
 * #resize} stores the new number permanently, and callers may continue to specify the previous one.
 */
public interface Semaphore extends Acquirable {
  /** The maximum number of permits. */
  int MAX_PERMITS = 10_000;

  /** The maximum number of permits in one hold. */
  int MAX_PERMITS_PER_HOLD = 256;

  /**
   * Returns a view that can be used while other callers specify another number of permits, as in a
   * rolling deployment. Neither side fails, even if the others do not use this view. Each caller is
   * admitted only within its own number, so the largest number bounds the holders. A number that
   * {@link #resize} has stored replaces all of them.
   *
   * @return the view
   */
  Semaphore allowingOtherSizes();

  /**
   * Returns a view in which each hold has several permits. They are granted all at once and
   * released together. A waiter takes none until all are free, and later waiters do not overtake
   * it.
   *
   * <p>An acquire fails with {@link io.holdfast.kv.InvalidArgumentException} if the semaphore has
   * fewer permits in total, or is resized to fewer during the wait. {@link #status} lists a holder
   * once for each permit, and evicting one of these ends the whole hold.
   *
   * @param count 1 to {@value #MAX_PERMITS_PER_HOLD}
   * @return the view
   * @throws io.holdfast.kv.InvalidArgumentException if {@code count} is out of range
   */
  Acquirable permits(int count);

  /**
   * Acquires several permits, all or none, as {@code permits(count).acquire(timeout)} does.
   *
   * @param count the number of {@linkplain #permits permits}
   * @param timeout the maximum time to wait; zero or less tries once
   * @return the hold, which the caller must close
   * @throws LockTimeoutException if the timeout expires
   * @throws InterruptedException if interrupted while waiting
   */
  default Hold acquire(int count, Duration timeout) throws InterruptedException {
    return permits(count).acquire(timeout);
  }

  /**
   * Acquires several permits like {@link #acquire(int, Duration)}, but returns empty on timeout.
   *
   * @param count the number of {@linkplain #permits permits}
   * @param timeout the maximum time to wait; zero or less tries once
   * @return the hold, or empty if the permits did not become available
   * @throws InterruptedException if interrupted while waiting
   */
  default Optional<Hold> tryAcquire(int count, Duration timeout) throws InterruptedException {
    return permits(count).tryAcquire(timeout);
  }

  /**
   * Reads how many permits are not held. Waiters may be first in line for them.
   *
   * @return a future with the number, which is zero if a resize left more holders than permits
   */
  CompletableFuture<Integer> availablePermitsAsync();

  /**
   * Calls {@link #availablePermitsAsync} and waits for the result.
   *
   * @return the number of permits that are not held
   * @throws InterruptedException if interrupted while waiting
   */
  default int availablePermits() throws InterruptedException {
    return Waiting.on(availablePermitsAsync());
  }

  /**
   * Changes the number of permits for all clients. Existing holds are kept, so after a reduction no
   * waiter is admitted until enough are released. It is safe to retry after an {@link
   * io.holdfast.kv.UnavailableException} or {@link io.holdfast.kv.IndeterminateException}.
   *
   * @param permits 1 to {@value #MAX_PERMITS}
   * @return a future that completes when the number is stored
   * @throws io.holdfast.kv.InvalidArgumentException if {@code permits} is out of range
   */
  CompletableFuture<Void> resizeAsync(int permits);

  /**
   * Calls {@link #resizeAsync} and waits for the result.
   *
   * @param permits the new number of permits
   * @throws InterruptedException if interrupted while waiting
   */
  default void resize(int permits) throws InterruptedException {
    Waiting.on(resizeAsync(permits));
  }
}
