package io.holdfast.locks;

/**
 * One attempt to acquire a lock under one lease. Reports to an {@link AttemptEnding}. Confined to
 * the session's mailbox.
 */
interface Pursuit {
  /** Sends the first request. */
  void start();

  /** Cancels the attempt, and releases a concurrent grant in the background. */
  void giveUp();
}
