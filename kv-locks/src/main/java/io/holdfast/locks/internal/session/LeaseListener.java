package io.holdfast.locks.internal.session;

import io.holdfast.locks.LossReason;

/** Receives lease events in the session's mailbox. */
public interface LeaseListener {
  /** Returns whether this is a granted hold, and not a waiter. */
  default boolean isHolder() {
    return false;
  }

  /** Called when a renewal is confirmed. */
  default void confirmed() {}

  /** Called when renewals are late. */
  default void atRisk() {}

  /** Called once, when the lease ends. */
  void onLoss(LossReason reason);
}
