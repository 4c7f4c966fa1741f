package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A reentrant {@link Lock} that is owned by the locking thread: a view of a {@link Mutex}, or of
 * one side of a {@link ReadWriteLock}. Thread-safe.
 *
 * <p>All views of the same lock from one {@link Locks} client share their hold count. Unlike an
 * in-process lock, this lock can be lost; see {@link #unlock}. Pass {@link #currentToken} to the
 * protected resource.
 *
 * <p>After a loss, every attempt of the thread to lock throws {@link LockLostException}, because
 * the enclosing code is no longer protected. That ends when the thread has unlocked, or has called
 * {@link #isHeldByCurrentThread}, {@link #getHoldCount} or {@link #isLocked} since the loss. Of the
 * lost holds that a thread never unlocks, only the 16 newest are sure to be remembered.
 */
public interface ThreadOwnedLock extends Lock {
  /**
   * Acquires the lock, waiting indefinitely, even while the store is unreachable. An interrupt does
   * not end the wait, but the interrupt status is preserved.
   *
   * @throws LockLostException if this is a reentrant call and the lock has been lost
   * @throws SelfDeadlockException if this thread would wait for itself: inside {@link
   *     Mutex#whileHeld} of the same mutex, or for the write lock while it has only the read lock
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   */
  @Override
  void lock();

  /** Acquires the lock like {@link #lock}, unless the thread is interrupted. */
  @Override
  void lockInterruptibly() throws InterruptedException;

  /**
   * Acquires the lock only if it is free and has no waiters. Waits uninterruptibly for the store's
   * reply, for at most one lease TTL, which outlasts a failover.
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
   * Returns this thread's hold, even if it has been lost. Use it for {@link Hold#onLost} and {@link
   * Hold#ensureHeldFor}, and release it with {@link #unlock}.
   *
   * @return the hold
   * @throws LockOwnershipException if this thread has not locked it
   */
  Hold currentHold();

  /**
   * Checks whether this thread has locked it and the lock is {@linkplain Hold#held still held}.
   * Once this has returned false, the thread need not unlock, and may lock again. The check is
   * local, except that it waits for a renewal after a long step of the wall clock.
   *
   * @return whether this thread holds the lock
   */
  boolean isHeldByCurrentThread();

  /**
   * {@return how often this thread has locked it without unlocking, or 0 if {@link
   * #isHeldByCurrentThread} is false}
   */
  int getHoldCount();

  /**
   * Reads from the store whether any thread of any process holds this lock. The answer is for
   * monitoring: it can be outdated when it arrives.
   *
   * @return whether the lock is held, or unavailable because of a {@linkplain Mutex#atLeast minimum
   *     hold time}
   * @throws io.holdfast.kv.UnavailableException if the store is unreachable
   */
  boolean isLocked();

  /**
   * Not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  Condition newCondition();
}
