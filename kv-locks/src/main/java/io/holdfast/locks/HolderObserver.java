package io.holdfast.locks;

/**
 * Receives changes of a lock's holder. Calls are made sequentially, in order, on the scheduler's
 * threads, and may block.
 */
public interface HolderObserver {
  /**
   * Called when the lock is granted, or the holder's value or {@link LockStatus.Holder#grip}
   * changes.
   *
   * @param holder the current holder
   */
  void onHolder(LockStatus.Holder holder);

  /** Called when the lock is free. */
  default void onFree() {}
}
