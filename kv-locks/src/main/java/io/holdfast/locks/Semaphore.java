package io.holdfast.locks;

import io.holdfast.kv.Waiting;
import java.util.concurrent.CompletableFuture;

/**
 * A number of permits under a name, each with a handle of its own. Thread-safe. A permit whose
 * holder's lease is lost is free again in the same moment.
 *
 * <p>It limits how many do something at once, and protects no data: permits are held beside each
 * other, so a resource cannot take a smaller fencing token for a late one.
 *
 * <p>All callers must name the same number of permits. While the semaphore is in use, a caller that
 * names another number fails with {@link io.holdfast.kv.InvalidArgumentException}. An unused
 * semaphore leaves nothing in the store, unless it was resized: {@link #resize} stores the new
 * number permanently, and callers may continue to name the previous one.
 */
public interface Semaphore extends Acquirable {
  /** The most permits that a semaphore may have. */
  int MAX_PERMITS = 10_000;

  /**
   * Changes the number of permits, for everybody and from now on. Permits that are held stay held:
   * with fewer than before, nobody is admitted until enough of them are released.
   *
   * <p>Fails with {@link io.holdfast.kv.UnavailableException} or {@link
   * io.holdfast.kv.IndeterminateException} when the store could not be asked; it may be tried
   * again.
   *
   * @param permits 1 to {@value #MAX_PERMITS}
   * @throws io.holdfast.kv.InvalidArgumentException when {@code permits} is out of range
   */
  CompletableFuture<Void> resizeAsync(int permits);

  /** See {@link #resizeAsync}. */
  default void resize(int permits) throws InterruptedException {
    Waiting.on(resizeAsync(permits));
  }
}
