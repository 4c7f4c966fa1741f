package io.holdfast.locks;

/** Receives lease events in the session's mailbox. */
interface LeaseListener {
  /** Called when a renewal is confirmed. */
  default void confirmed() {}

  /** Called when renewals are late. */
  default void atRisk() {}

  /** Called once, when the lease ends. */
  void lost(LossReason reason);
}
