package io.holdfast.locks;

import io.holdfast.kv.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Something that several may hold at once, within limits. Thread-safe.
 *
 * <p>Waiters are admitted in the order in which their requests were committed; nobody passes them,
 * also where there would be room, unless writers are {@linkplain ReadWriteLock#preferringWriters
 * preferred}. The owner is the handle, not the thread or the process: any thread may release it,
 * and nothing is re-entrant. If the lease is lost while waiting, the attempt goes on with a new
 * lease at the end of the queue.
 *
 * <p>As with a {@link Mutex}, a holder that stalls, or is cut off longer than its time to live, may
 * still believe that it holds: only the fencing token protects the resource.
 */
public interface Acquirable {
  /** Its name. */
  String name();

  /**
   * Waits until admitted.
   *
   * @param timeout the maximum time to wait for others, positive. The first attempt completes even
   *     if the timeout is shorter, within 3 seconds of the call.
   * @throws io.holdfast.kv.OverloadedException if {@link Locks#MAX_WAITERS} or {@link
   *     Locks#MAX_PENDING_CALLS} is reached
   * @throws LockTimeoutException when it was not admitted in time; nothing is left behind
   * @throws io.holdfast.kv.InvalidArgumentException when {@code timeout} is not positive
   * @throws io.holdfast.kv.UnavailableException when the {@link Locks} is closed
   * @throws SelfDeadlockException when this thread would wait for itself, see {@link ReadWriteLock}
   * @throws InterruptedException when interrupted; the attempt is given up and cleaned up in the
   *     background
   */
  Hold acquire(Duration timeout) throws InterruptedException;

  /**
   * Takes it if there is room and nobody waits; does not queue. Waits only for the store's answers,
   * a lease's time to live at most.
   *
   * @throws io.holdfast.kv.UnavailableException when the store could not be asked, so that it is
   *     not known whether there is room
   */
  Optional<Hold> tryAcquire() throws InterruptedException;

  /**
   * Waits like {@link #acquire}; empty when there was no room all that time.
   *
   * @throws io.holdfast.kv.UnavailableException when the time ran out and the store could not be
   *     asked, so that it is not known whether there is room
   * @throws SelfDeadlockException as {@link #acquire} does
   */
  Optional<Hold> tryAcquire(Duration timeout) throws InterruptedException;

  /**
   * The twin of {@link #acquire}. Cancelling the future gives the attempt up; what was granted at
   * that moment is released in the background. Completes on the scheduler's threads, where blocking
   * is allowed.
   */
  CompletableFuture<Hold> acquireAsync(Duration timeout);

  /** The twin of {@link #tryAcquire()}; cancelling works as in {@link #acquireAsync}. */
  CompletableFuture<Optional<Hold>> tryAcquireAsync();

  /** The twin of {@link #tryAcquire(Duration)}; cancelling works as in {@link #acquireAsync}. */
  CompletableFuture<Optional<Hold>> tryAcquireAsync(Duration timeout);

  /**
   * Who holds it and who waits, as of one revision. Fails with {@link
   * io.holdfast.kv.UnavailableException} where the store cannot be asked.
   */
  CompletableFuture<AccessStatus> statusAsync();

  /** See {@link #statusAsync}. */
  default AccessStatus status() throws InterruptedException {
    return Waiting.on(statusAsync());
  }

  /**
   * Takes it away from {@code holder}, found by {@link #status}; who waits first may take its
   * place. As with {@link Locks#evictAsync}, the holder learns of it soon, but not before.
   *
   * @return whether it was taken away; false when that holder did not hold it any more; fails as
   *     {@link Locks#evictAsync} does
   */
  CompletableFuture<Boolean> evictAsync(LockStatus.Holder holder);

  /** See {@link #evictAsync}. */
  default boolean evict(LockStatus.Holder holder) throws InterruptedException {
    return Waiting.on(evictAsync(holder));
  }
}
