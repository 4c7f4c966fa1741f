package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Entry;

/** Receives the progress of one attempt, which can also end with a restart. */
public interface AttemptListener extends Caller {
  /** Called when the attempt lost its ticket or lease. A new attempt may succeed. */
  void restart();

  /**
   * Reports a <em>miss</em>: the read after the attempt was sealed shows that the lock is available
   * or has changed hands. The caller's wait then failed because of the queue, not because of one
   * long hold.
   */
  default void missed() {}

  /** Reports another's hold, which a read of the attempt has found. */
  default void sawHolder(Entry hold) {}

  /** Returns whether the ticket works for any of the client's callers, as in an overload. */
  default boolean isShared() {
    return false;
  }
}
