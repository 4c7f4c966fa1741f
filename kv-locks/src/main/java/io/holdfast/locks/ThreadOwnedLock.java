package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant {@link Lock} backed by a {@link Mutex} and owned by the locking thread. Thread-safe.
 *
 * <p>All views with the same name from one {@link Locks} client share their hold count. Unlike an
 * in-process lock, this lock can be lost; see {@link #unlock}. Pass {@link #currentToken} to the
 * protected resource.
 */
public interface ThreadOwnedLock extends Lock {
  /**
   * Acquires the lock, waiting indefinitely, even while the store is unreachable. An interrupt does
   * not end the wait, but the interrupt status is preserved.
   *
   * @throws LockLostException if this is a reentrant call and the lock has been lost
   * @throws SelfDeadlockException if called inside {@link Mutex#whileHeld} of the same mutex
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   */
  @Override
  void lock();

  /** Acquires the lock like {@link #lock}, unless the thread is interrupted. */
  @Override
  void lockInterruptibly() throws InterruptedException;

  /**
   * Acquires the lock only if it is free and has no waiters. Waits uninterruptibly for the store's
   * reply, for at most one lease TTL.
   *
   * @throws LockLostException if this is a reentrant call and the lock has been lost
   * @throws io.holdfast.kv.UnavailableException if the store is unreachable
   */
  @Override
  boolean tryLock();

  /**
   * Acquires the lock if it becomes available in time. Does not queue if {@code time} is zero or
   * less.
   */
  @Override
  boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

  /**
   * Decrements the hold count, and at zero releases the lock as {@link Hold#close} does.
   *
   * @throws LockOwnershipException if this thread has not locked it, or if the lock was lost; after
   *     a loss the count is still decremented
   */
  @Override
  void unlock();

  /**
   * Returns the fencing token of this thread's hold, even if the hold has been lost.
   *
   * @return the token
   * @throws LockOwnershipException if this thread has not locked it
   */
  FencingToken currentToken();

  /**
   * {@return whether this thread has locked it and the lock is {@linkplain Hold#held still held}}
   */
  boolean isHeldByCurrentThread();

  /**
   * Not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  Condition newCondition();
}
