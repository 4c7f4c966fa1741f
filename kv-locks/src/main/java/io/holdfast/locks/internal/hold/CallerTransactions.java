package io.holdfast.locks.internal.hold;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of the code that is calling a lock, as a framework knows them. Each method runs
 * on the caller's thread. The defaults are those of a caller without transactions.
 */
public interface CallerTransactions {
  /** Returns the locks that the caller's transactions keep, or null if it has no transaction. */
  default @Nullable ReleasedLocks released() {
    return null;
  }

  /** Returns the transactions that are bound to the caller's thread, until their last callback. */
  default List<?> ofThread() {
    return List.of();
  }

  /** Returns those of {@link #ofThread} that have yet to commit or roll back. */
  default List<?> unfinished() {
    return List.of();
  }

  /** Adds the transactions that must end before a release as its keepers. */
  default void keep(DeferredRelease release) {}

  /** Runs before any lock or permit is requested from the store. */
  default void beforeRequest() {}

  /**
   * Runs before the caller takes a mutex or a write lock, and throws to refuse that.
   *
   * @param kept the earlier release of that lock, if a transaction still keeps it
   */
  default void beforeLock(String name, @Nullable DeferredRelease kept) {}

  /** Returns whether {@link #afterLock} may have something to read again on this thread. */
  default boolean hasEntities() {
    return false;
  }

  /** Runs when a thread has waited for locks. If it throws, they are released. */
  default void afterLock(List<HeldLock> holds) {}
}
