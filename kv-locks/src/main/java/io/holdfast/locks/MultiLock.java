package io.holdfast.locks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A group of {@linkplain Locks#mutex mutexes} that are acquired together or not at all.
 * Thread-safe.
 *
 * <p>If all are free, they are acquired atomically. Otherwise they are acquired one by one in a
 * global order, and stay held while waiting for the rest. Multi-locks therefore cannot deadlock
 * with each other. They can deadlock, until a timeout, with code that acquires the same mutexes in
 * another order.
 *
 * <p>A multi-lock is not reentrant. Any thread may release its hold, so the thread that acquired it
 * waits for its mutexes like any other. If it waits for 5 seconds in {@link Mutex#asLock}, a
 * warning is logged.
 */
public interface MultiLock {
  /** The maximum number of mutexes in a group. */
  int MAX_NAMES = 40;

  /** {@return the distinct mutex names, in acquisition order} */
  List<String> names();

  /**
   * Acquires all mutexes, waiting if necessary.
   *
   * @param timeout the maximum total time to wait; zero or less tries once
   * @return the hold, which the caller must close
   * @throws LockTimeoutException if the timeout expires; none of the mutexes is then held
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   * @throws SelfDeadlockException if this thread already owns one of the mutexes
   * @throws InterruptedException if interrupted while waiting; acquired mutexes are released in the
   *     background
   */
  MultiHold acquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires the mutexes only if all are free and have no waiters. Waits at most one lease TTL for
   * the store's reply.
   *
   * @return the hold, or empty if any mutex is unavailable
   * @throws io.holdfast.kv.UnavailableException if the store is unreachable
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<MultiHold> tryAcquire() throws InterruptedException;

  /**
   * Acquires the mutexes like {@link #acquire}, but returns empty on timeout.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return the hold, or empty if a mutex stayed unavailable
   * @throws io.holdfast.kv.UnavailableException if the timeout expires while the store is
   *     unreachable
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<MultiHold> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires the mutexes asynchronously. Ending the future in any way, such as with {@code cancel}
   * or {@code orTimeout}, withdraws the request and releases those already acquired. Dependent
   * stages run on the scheduler's threads and may block.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return a future with the result or exception of {@link #acquire}
   */
  CompletableFuture<MultiHold> acquireAsync(Duration timeout);

  /**
   * Tries to acquire the mutexes asynchronously, without queueing.
   *
   * @return a cancellable future with the result or exception of {@link #tryAcquire()}
   */
  CompletableFuture<Optional<MultiHold>> tryAcquireAsync();

  /**
   * Tries to acquire the mutexes asynchronously.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return a cancellable future with the result or exception of {@link #tryAcquire(Duration)}
   */
  CompletableFuture<Optional<MultiHold>> tryAcquireAsync(Duration timeout);
}
