package io.holdfast.locks;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed lock held by any number of readers or by one writer. Thread-safe.
 *
 * <p>The lock is fair: a new reader queues behind a waiting writer, and consecutive readers are
 * admitted together.
 *
 * <p>A writer's fencing token is greater than the tokens of all earlier readers and writers.
 * Readers hold the lock concurrently, so a reader with a lower token is not necessarily stale.
 *
 * <p>Upgrading is not supported, because two upgrading readers would deadlock. Release the read
 * lock, acquire the {@link #writeLock}, and reread the data.
 *
 * <p>A thread that holds the write lock and requests either lock, or holds the read lock and
 * requests the write lock, gets a {@link SelfDeadlockException}. This applies to blocking calls on
 * the same client; use {@link Acquirable#acquireAsync} for a hold that another thread will release.
 * A reader that requests the read lock again while a writer is waiting blocks until a timeout. Use
 * {@link #asLock} for reentrant locking.
 */
public interface ReadWriteLock {
  /** {@return the name of the lock} */
  String name();

  /** {@return the shared lock for readers} */
  Acquirable readLock();

  /** {@return the exclusive lock for writers} */
  Acquirable writeLock();

  /**
   * Returns a view of this lock in which writers overtake waiting readers. Each group keeps its own
   * FIFO order, and continuous writers can starve readers. All clients should use the same view; a
   * client that does not keeps to arrival order.
   *
   * @return the view that prefers writers
   */
  ReadWriteLock preferringWriters();

  /**
   * Returns a view of this lock in which read and write holds have a maximum hold time, as with
   * {@link Mutex#atMost}. A downgrade starts a new hold, and so a new time.
   *
   * @param longest 1 ms to 365 days
   * @return the view
   * @throws io.holdfast.kv.InvalidArgumentException if the time is out of range
   */
  ReadWriteLock atMost(Duration longest);

  /**
   * {@return a reentrant, thread-owned view of this lock as a {@link
   * java.util.concurrent.locks.ReadWriteLock}}
   */
  ThreadOwnedReadWriteLock asLock();

  /**
   * Converts a write hold to a read hold without admitting another writer in between.
   *
   * <p>Fails with {@link LockLostException} if {@code writing} is not held, with {@link
   * io.holdfast.kv.UnavailableException} if the store is unreachable for one lease TTL, or with
   * {@link io.holdfast.kv.LimitExceededException} if the store is full. A failure leaves {@code
   * writing} unchanged. Cancelling the future releases both holds.
   *
   * @param writing the write hold, which is released on success
   * @return a future with the read hold, which has a new, greater token
   * @throws io.holdfast.kv.InvalidArgumentException if {@code writing} is not a hold of this {@link
   *     #writeLock}
   */
  CompletableFuture<Hold> downgradeAsync(Hold writing);

  /**
   * Calls {@link #downgradeAsync} and waits for the result.
   *
   * @param writing the write hold, which is released on success
   * @return the read hold
   * @throws InterruptedException if interrupted while waiting; both holds are released
   */
  Hold downgrade(Hold writing) throws InterruptedException;
}
