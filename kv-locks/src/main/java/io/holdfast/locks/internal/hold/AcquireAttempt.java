package io.holdfast.locks.internal.hold;

/**
 * One attempt to acquire a lock under one lease. Reports to an {@link AttemptListener}. Confined to
 * the session's mailbox.
 */
public interface AcquireAttempt {
  /** Sends the first request. */
  void start();

  /** Cancels the attempt, and releases a concurrent grant in the background. */
  void cancel();

  /**
   * Cancels the attempt, and runs {@code sealed} when none of its requests can succeed any more.
   */
  default void cancel(Runnable sealed) {
    cancel();
    sealed.run();
  }
}
