package io.holdfast.locks;

import io.holdfast.kv.Waiting;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed counting semaphore. Each permit has its own handle, and is freed when its holder's
 * lease ends. Thread-safe.
 *
 * <p>A semaphore limits concurrency but does not protect data: permits are held concurrently, so a
 * lower fencing token is not necessarily stale.
 *
 * <p>All callers must specify the same number of permits. While the semaphore is in use, another
 * number fails with {@link io.holdfast.kv.InvalidArgumentException}. An unused semaphore leaves
 * nothing in the store unless it was resized: {@link #resize} stores the new number permanently,
 * and callers may continue to specify the previous one.
 */
public interface Semaphore extends Acquirable {
  /** The maximum number of permits. */
  int MAX_PERMITS = 10_000;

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
