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
}
