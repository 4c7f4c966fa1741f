package io.holdfast.locks.internal.metrics;

import io.holdfast.locks.LossReason;
import java.time.Duration;

/**
 * Receives lock and lease events for metrics. Runs in the session's mailbox, so it must not block
 * or throw.
 */
public interface LockListener {
  /** Ignores all events. */
  LockListener NONE = new LockListener() {};

  /** The outcome of an acquire call. */
  enum Outcome {
    GRANTED,
    /** The lock was unavailable and the caller did not wait. */
    BUSY,
    TIMED_OUT,
    /** The caller cancelled the call. */
    CANCELLED,
    /** The lock client was closed. */
    CLOSED,
    /** The store returned an error that is not retryable. */
    FAILED
  }

  /** A measured interval. */
  interface Span {
    /** A span that records nothing. */
    Span NONE = () -> {};

    void end();
  }

  /** Called when an acquire call starts. */
  default Span waiting() {
    return Span.NONE;
  }

  /** Called when an acquire call ends. */
  default void acquired(Outcome ending, Duration took) {}

  /** Called when a hold starts. */
  default Span holding() {
    return Span.NONE;
  }

  /** Called when a mutex is granted because a predecessor's lease ended. */
  default void takenOver() {}

  /** Called when a hold is lost. */
  default void lost(LossReason reason) {}

  /** Called when the application is granted a lease. */
  default Span leasing() {
    return Span.NONE;
  }

  /** Called when a member is back in its group after its lease was lost. */
  default void rejoined() {}

  /** Called when a renewal succeeds or fails. */
  default void renewed(boolean confirmed, Duration took) {}

  /** Called when two thirds of the lease's safe time pass without a renewal. */
  default void late() {}

  /**
   * Called when a lease is lost.
   *
   * @param margin the time left until the store can expire it, or zero
   */
  default void leaseLost(LossReason reason, Duration margin) {}
}
