package io.holdfast.locks;

import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A semaphore, or one side of a read-write lock. Thread-safe.
 *
 * <p>Waiters are served in FIFO order, even if a later waiter could be admitted, unless writers are
 * {@linkplain ReadWriteLock#preferringWriters preferred}. A hold belongs to its handle: any thread
 * may release it, and it is not reentrant. A waiter that loses its lease rejoins the end of the
 * queue with a new lease.
 *
 * <p>A holder that is paused or disconnected for longer than its lease TTL may still be working
 * after it has lost the hold. Only the fencing token protects the resource against such a holder.
 */
public interface Acquirable {
  /** {@return the name of the lock or semaphore} */
  String name();

  /**
   * Acquires a hold, waiting if necessary.
   *
   * @param timeout the maximum time to wait; zero or less tries once. The first attempt may take up
   *     to 3 seconds even if the timeout is shorter.
   * @return the hold, which the caller must close
   * @throws io.holdfast.kv.OverloadedException if {@link Locks#MAX_WAITERS} or {@link
   *     Locks#MAX_PENDING_CALLS} is reached
   * @throws LockTimeoutException if the timeout expires; the request is withdrawn
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   * @throws SelfDeadlockException if this thread would wait for its own hold; see {@link
   *     ReadWriteLock}
   * @throws InterruptedException if interrupted while waiting; the request is withdrawn in the
   *     background
   */
  Hold acquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires a hold only if one is available and there are no waiters. Waits at most one lease TTL
   * for the store's reply.
   *
   * @return the hold, or empty if none is available
   * @throws io.holdfast.kv.UnavailableException if the store is unreachable
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<Hold> tryAcquire() throws InterruptedException;

  /**
   * Acquires a hold like {@link #acquire}, but returns empty on timeout.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return the hold, or empty if none became available
   * @throws io.holdfast.kv.UnavailableException if the timeout expires while the store is
   *     unreachable
   * @throws SelfDeadlockException if this thread would wait for its own hold
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<Hold> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires a hold asynchronously. Ending the future in any way, such as with {@code cancel} or
   * {@code orTimeout}, withdraws the request and releases a concurrent grant. Once it has completed
   * with a hold, the caller must release that hold; prefer {@link #whileHeldAsync} if the result
   * may be discarded. Dependent stages run on the scheduler's threads and may block.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return a future with the result or exception of {@link #acquire}
   */
  CompletableFuture<Hold> acquireAsync(Duration timeout);

  /**
   * Tries to acquire a hold asynchronously, without queueing.
   *
   * @return a cancellable future with the result or exception of {@link #tryAcquire()}
   */
  CompletableFuture<Optional<Hold>> tryAcquireAsync();

  /**
   * Tries to acquire a hold asynchronously.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return a cancellable future with the result or exception of {@link #tryAcquire(Duration)}
   */
  CompletableFuture<Optional<Hold>> tryAcquireAsync(Duration timeout);

  /**
   * Acquires a hold without blocking, starts a task, and releases the hold when the task's stage
   * completes. Cancellation and loss are handled as in {@link Mutex#whileHeldAsync}.
   *
   * @param <T> the result type
   * @param timeout the maximum time to wait for the hold; zero or less tries once
   * @param task starts the work, normally on one of the scheduler's threads
   * @return a future that completes like the task's stage, after the release. It fails like {@link
   *     #acquire} if no hold is granted, and with {@link LockLostException} if the hold was lost
   *     before the stage completed.
   */
  <T extends @Nullable Object> CompletableFuture<T> whileHeldAsync(
      Duration timeout, Function<? super Hold, ? extends CompletionStage<T>> task);

  /**
   * Reads the holders and waiters at one revision.
   *
   * @return a future with the status; fails with {@link io.holdfast.kv.UnavailableException} if the
   *     store is unreachable
   */
  CompletableFuture<AccessStatus> statusAsync();

  /**
   * Calls {@link #statusAsync} and waits for the result.
   *
   * @return the holders and waiters
   * @throws InterruptedException if interrupted while waiting
   */
  default AccessStatus status() throws InterruptedException {
    return Waiting.on(statusAsync());
  }

  /**
   * Forcibly releases another owner's hold. The holder is notified only afterwards; see {@link
   * Locks#evictAsync}.
   *
   * @param holder a holder returned by {@link #status}
   * @return a future with true if the hold was removed, or false if it had already ended
   */
  CompletableFuture<Boolean> evictAsync(LockStatus.Holder holder);

  /**
   * Calls {@link #evictAsync} and waits for the result.
   *
   * @param holder a holder returned by {@link #status}
   * @return whether the hold was removed
   * @throws InterruptedException if interrupted while waiting
   */
  default boolean evict(LockStatus.Holder holder) throws InterruptedException {
    return Waiting.on(evictAsync(holder));
  }
}
