package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A distributed mutual exclusion lock. Thread-safe.
 *
 * <pre>{@code
 * Mutex mutex = locks.mutex("invoice/42");
 * String state = mutex.whileHeld(Duration.ofSeconds(10), held -> {
 *   pay(42, held.token()); // Interrupted if the lock is lost.
 *   return "paid";
 * });
 * }</pre>
 *
 * <p>The resource must reject a token that is older than one it has seen. The package {@link
 * io.holdfast.locks.fencing} does that for databases, buckets and HTTP services.
 *
 * <p>The store records at most one holder at any revision, and grants the lock only to a live
 * lease. A holder that is paused or disconnected for longer than its lease TTL may still be working
 * after it has lost the lock. Only the {@linkplain Hold#token fencing token} protects the resource
 * against such a holder.
 *
 * <p>Waiters are served in FIFO order, unless the holder {@linkplain MutexHandle#releaseToAsync
 * chooses a successor}. On plain NATS, a new caller can overtake waiters at the moment of a
 * release. A waiter that loses its lease rejoins the end of the queue.
 *
 * <p>A hold belongs to its handle, so any thread may release it. It is not reentrant: if the holder
 * calls {@link #acquire} again, the call blocks until the lock is released or the timeout expires.
 *
 * <p>With {@link #whileHeld} and {@link #asLock}, the hold belongs to the calling thread. If that
 * thread blocks on the same mutex of the same client, it gets a {@link SelfDeadlockException}. Its
 * logging context (MDC) has the lock name under {@code holdfast.lock} and the token under {@code
 * holdfast.token}.
 *
 * <p>Requests to an unreachable store are retried until the timeout. Other errors, such as a
 * missing permission or a full bucket, fail the call immediately.
 */
public interface Mutex {
  /** {@return the name of the lock} */
  String name();

  /**
   * Acquires the lock, waiting if necessary.
   *
   * @param timeout the maximum time to wait; zero or less tries once. The first attempt may take up
   *     to 3 seconds even if the timeout is shorter.
   * @return the hold, which the caller must close
   * @throws io.holdfast.kv.OverloadedException if {@link Locks#MAX_WAITERS} or {@link
   *     Locks#MAX_PENDING_CALLS} is reached
   * @throws LockTimeoutException if the timeout expires; the request is withdrawn
   * @throws UnavailableException if the client is closed
   * @throws SelfDeadlockException if this thread already owns the lock
   * @throws InterruptedException if interrupted while waiting; the request is withdrawn in the
   *     background
   */
  MutexHandle acquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires the lock only if it is free and has no waiters. Waits at most one lease TTL for the
   * store's reply.
   *
   * @return the hold, or empty if the lock is unavailable
   * @throws UnavailableException if the store is unreachable
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<MutexHandle> tryAcquire() throws InterruptedException;

  /**
   * Acquires the lock like {@link #acquire}, but returns empty on timeout.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return the hold, or empty if the lock stayed unavailable
   * @throws UnavailableException if the timeout expires while the store is unreachable
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<MutexHandle> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * Acquires the lock asynchronously. Ending the future in any way, such as with {@code cancel} or
   * {@code orTimeout}, withdraws the request and releases a concurrent grant. Once it has completed
   * with a hold, the caller must release that hold; prefer {@link #whileHeldAsync} if the result
   * may be discarded. Dependent stages run on the scheduler's threads and may block.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return a future with the result or exception of {@link #acquire}
   */
  CompletableFuture<MutexHandle> acquireAsync(Duration timeout);

  /**
   * Tries to acquire the lock asynchronously, without queueing.
   *
   * @return a cancellable future with the result or exception of {@link #tryAcquire()}
   */
  CompletableFuture<Optional<MutexHandle>> tryAcquireAsync();

  /**
   * Tries to acquire the lock asynchronously.
   *
   * @param timeout the maximum time to wait; zero or less tries once
   * @return a cancellable future with the result or exception of {@link #tryAcquire(Duration)}
   */
  CompletableFuture<Optional<MutexHandle>> tryAcquireAsync(Duration timeout);

  /**
   * Returns a view of this lock whose holds publish a value.
   *
   * @param value the value that other clients see in {@link LockStatus.Holder#value}
   * @return the view
   */
  Mutex withValue(Bytes value);

  /**
   * Returns a view of this lock with a maximum hold time, counted from when this process sees the
   * grant. The hold is then lost with {@link LossReason.TimeUp}, and the lock is released when the
   * handle is closed or after the {@linkplain LocksOptions#safetyMargin safety margin}. A paused
   * process keeps the lock until it resumes or its lease expires.
   *
   * @param longest 1 ms to 365 days, and no less than {@link #atLeast}
   * @return the view
   * @throws io.holdfast.kv.InvalidArgumentException if the time is out of range
   */
  Mutex atMost(Duration longest);

  /**
   * Returns a view of this lock with a minimum hold time. If it is released sooner, the lock stays
   * unavailable for the rest of that time, even if the process exits. This keeps a short job from
   * running again on a host that starts it slightly later. The minimum does not apply to a hold
   * that is lost or ends with its client.
   *
   * @param shortest 1 ms to 365 days, and no more than {@link #atMost}
   * @return the view
   * @throws io.holdfast.kv.InvalidArgumentException if the time is out of range, or the store is
   *     plain NATS
   */
  Mutex atLeast(Duration shortest);

  /**
   * Acquires the lock, runs a task on the calling thread, and releases the lock. If the lock is
   * lost, the thread is interrupted. A task that is still running after the safety margin is logged
   * with its stack trace.
   *
   * @param <T> the result type
   * @param <X> the task's exception type
   * @param timeout the maximum time to wait; zero or less tries once
   * @param task the task to run
   * @return the task's result
   * @throws X if the task throws it
   * @throws LockLostException if the lock was lost before the task ended; an exception from the
   *     task is attached as suppressed
   * @throws LockTimeoutException if the timeout expires
   * @throws SelfDeadlockException if this thread already owns the lock
   * @throws InterruptedException if interrupted while waiting
   */
  <T extends @Nullable Object, X extends Exception> T whileHeld(
      Duration timeout, GuardedTask<T, X> task) throws X, InterruptedException;

  /**
   * Acquires the lock without blocking, starts a task, and releases the lock when the task's stage
   * completes. The hold belongs to no thread.
   *
   * <p>Ending the returned future in any way, such as with {@code cancel} or {@code orTimeout},
   * withdraws a request that is still waiting. A task that has started keeps the lock until its own
   * stage completes, so put a time limit on the work itself, or use {@link #atMost}. The stage is
   * cancelled only if the lock is lost.
   *
   * @param <T> the result type
   * @param timeout the maximum time to wait for the lock; zero or less tries once
   * @param task starts the work, normally on one of the scheduler's threads
   * @return a future that completes like the task's stage, after the release. It fails like {@link
   *     #acquire} if the lock is not granted, and with {@link LockLostException} if the lock was
   *     lost before the stage completed.
   */
  <T extends @Nullable Object> CompletableFuture<T> whileHeldAsync(
      Duration timeout, Function<? super MutexHandle, ? extends CompletionStage<T>> task);

  /**
   * {@return a reentrant, thread-owned view of this mutex as a {@link
   * java.util.concurrent.locks.Lock}}
   */
  ThreadOwnedLock asLock();
}
