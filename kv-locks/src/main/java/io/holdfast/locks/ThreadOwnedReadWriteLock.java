package io.holdfast.locks;

/**
 * A reentrant, thread-owned view of a {@link ReadWriteLock}. Thread-safe.
 *
 * <p>A thread may lock again what it holds, even while a writer is waiting. The writer may also
 * take the read lock, and downgrades by then unlocking the write lock. The read hold has its own,
 * greater, fencing token. A reader cannot upgrade: waiting for the write lock throws {@link
 * SelfDeadlockException}, and {@code tryLock()} returns false.
 */
public interface ThreadOwnedReadWriteLock extends java.util.concurrent.locks.ReadWriteLock {
  /** {@return the shared lock for readers} */
  @Override
  ThreadOwnedLock readLock();

  /** {@return the exclusive lock for writers} */
  @Override
  ThreadOwnedLock writeLock();
}
