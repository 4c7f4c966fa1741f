package io.holdfast.locks.internal.hold;

/**
 * One attempt to acquire a lock under one lease. Reports to an {@link AttemptListener}. Confined to
 * the session's mailbox.
 */
public interface AcquireAttempt {
  /** Sends the first request. */
  void start();

  /** Cancels the attempt, and cleans up in the background. */
  default void cancel() {
    cancel(() -> {});
  }

  /**
   * Cancels the attempt. Runs {@code sealed} when none of its requests can succeed any more, and a
   * concurrent grant is released.
   */
  void cancel(Runnable sealed);
}
