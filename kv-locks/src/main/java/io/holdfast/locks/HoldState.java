package io.holdfast.locks;

import java.io.Serializable;
import java.time.Duration;

/**
 * The state of a hold. It may alternate between {@link Held} and {@link AtRisk}, and ends as {@link
 * Released} or {@link Lost}.
 */
public sealed interface HoldState extends Serializable {
  /** The lock is held and renewals are on time. */
  record Held() implements HoldState {}

  /**
   * The lock is held, but renewals are late.
   *
   * @param left the time until it is lost unless a renewal is confirmed
   */
  record AtRisk(Duration left) implements HoldState {}

  /**
   * The hold ended without being released.
   *
   * @param reason the cause
   */
  record Lost(LossReason reason) implements HoldState {}

  /** The holder released the lock. */
  record Released() implements HoldState {}
}
