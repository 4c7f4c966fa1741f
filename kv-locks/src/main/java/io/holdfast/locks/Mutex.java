package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A named lock that at most one handle holds. Thread-safe.
 *
 * <p>What it promises (guarantee G27): at any revision the replicated state names at most one
 * holder; a grant is made only to a session alive in the same log entry; a holder that stalls, or
 * is cut off longer than its time to live, may still believe it holds: only the fencing token
 * protects the resource.
 *
 * <p>Waiters are served in the order in which their requests were committed (guarantee G30), unless
 * a holder {@linkplain MutexHandle#releaseToAsync names the next}. On a store without owned keys,
 * as a plain NATS server, that is only about the order: who asks at the moment of a release may
 * pass those who wait. The owner is the handle, not the thread or the process: any thread may
 * release it, and it is not re-entrant; a second {@code acquire} by the holder itself waits behind
 * it like anybody else's. If the lease is lost while waiting, the attempt goes on with a new lease
 * at the end of the queue.
 *
 * <p>A thread that would wait for itself is refused at once with {@link SelfDeadlockException}.
 * That can be told only where a hold belongs to a thread: inside {@link #whileHeld} and between
 * {@code lock} and {@code unlock} of {@link #asLock}, for a wait of that same thread for the same
 * lock of the same {@link Locks}, as long as the hold is neither lost nor released. It cannot be
 * told, and is a wait like any other, under a handle from {@link #acquire}, which another thread
 * may release meanwhile; of {@link #acquireAsync}, which does not keep the thread; and where the
 * thread waits for another thread or process that wants the lock.
 *
 * <p>Where a hold belongs to a thread, the logging context (MDC) of that thread has the lock's name
 * under {@code holdfast.lock} and the fencing token under {@code holdfast.token}.
 *
 * <p>Every wait has a bound. A store that cannot be reached is tried again until then; errors that
 * trying again cannot mend (unauthorised, a full bucket) end the attempt at once with that error.
 */
public interface Mutex {
  /** The lock's name. */
  String name();

  /**
   * Waits for the lock.
   *
   * @param timeout the maximum time to wait for others, positive. The first attempt completes even
   *     if the timeout is shorter, within 3 seconds of the call.
   * @throws io.holdfast.kv.OverloadedException if {@link Locks#MAX_WAITERS} or {@link
   *     Locks#MAX_PENDING_CALLS} is reached
   * @throws LockTimeoutException when it was not granted in time; nothing is left behind
   * @throws io.holdfast.kv.InvalidArgumentException when {@code timeout} is not positive
   * @throws UnavailableException when the {@link Locks} is closed
   * @throws SelfDeadlockException when this thread holds the lock itself, see above
   * @throws InterruptedException when interrupted; the attempt is given up and cleaned up in the
   *     background
   */
  MutexHandle acquire(Duration timeout) throws InterruptedException;

  /**
   * Takes the lock if it is free and nobody waits for it; does not queue. Waits only for the
   * store's answer, a lease's time to live at most.
   *
   * @throws UnavailableException when the store could not be asked, so that it is not known whether
   *     others hold it
   */
  Optional<MutexHandle> tryAcquire() throws InterruptedException;

  /**
   * Waits for the lock like {@link #acquire}; empty when others held it all that time.
   *
   * @throws UnavailableException when the time ran out and the store could not be asked, so that it
   *     is not known whether others hold it
   */
  Optional<MutexHandle> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * The twin of {@link #acquire}. Cancelling the future gives the attempt up; should the lock have
   * been granted at that moment, it is released in the background. Completes on the scheduler's
   * threads, where blocking is allowed.
   */
  CompletableFuture<MutexHandle> acquireAsync(Duration timeout);

  /** The twin of {@link #tryAcquire()}; cancelling works as in {@link #acquireAsync}. */
  CompletableFuture<Optional<MutexHandle>> tryAcquireAsync();

  /** The twin of {@link #tryAcquire(Duration)}; cancelling works as in {@link #acquireAsync}. */
  CompletableFuture<Optional<MutexHandle>> tryAcquireAsync(Duration timeout);

  /**
   * The same lock, whose holds made through it show {@code value} to others; see {@link
   * LockStatus.Holder#value}.
   */
  Mutex showing(Bytes value);

  /**
   * The same lock, whose holds made through it end by themselves {@code longest} after this process
   * learned of the grant: they are lost with {@link LossReason.TimeUp}. The lock goes to the next
   * one as soon as the handle is closed, or a {@link LocksOptions#safetyMargin safety margin} later
   * where it is not. A process that stalls keeps the lock until it goes on or its lease ends.
   *
   * @param longest 1 ms to 365 days, and no less than {@link #atLeast}
   * @throws io.holdfast.kv.InvalidArgumentException when it is out of that range
   */
  Mutex atMost(Duration longest);

  /**
   * The same lock, which stays taken for at least {@code shortest} after a grant made through it,
   * also when it is released before, and also when the process ends after the release: a job that
   * takes a moment does not run again on a machine that comes a moment late. A hold that is lost,
   * or ends with its process or {@link Locks}, ends at once.
   *
   * @param shortest 1 ms to 365 days, and no more than {@link #atMost}
   * @throws io.holdfast.kv.InvalidArgumentException when it is out of that range, or the store has
   *     no owned keys, as a plain NATS server
   */
  Mutex atLeast(Duration shortest);

  /**
   * Acquires the lock, runs {@code task} on the calling thread and releases. When the lock is lost
   * inside, the thread is interrupted; a task that still runs when others may be granted is
   * reported in the log with its stack.
   *
   * @param timeout the longest wait for the lock
   * @throws LockLostException when the lock was lost before the task had ended, whatever the task
   *     did then; what it threw is attached as suppressed
   * @throws LockTimeoutException when the lock was not granted in time
   * @throws SelfDeadlockException when this thread holds the lock itself, see above
   */
  <T, X extends Exception> T whileHeld(Duration timeout, GuardedTask<T, X> task)
      throws X, InterruptedException;

  /**
   * The same lock for code that expects a {@link java.util.concurrent.locks.Lock}, owned by the
   * thread that locks it, and re-entrant.
   */
  ThreadOwnedLock asLock();
}
