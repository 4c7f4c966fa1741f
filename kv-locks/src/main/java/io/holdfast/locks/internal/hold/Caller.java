package io.holdfast.locks.internal.hold;

import io.holdfast.kv.FencingToken;

/**
 * Waits for a lock. Unless it leaves first, its wait ends with exactly one call to one of the first
 * three methods. All methods run in the session's mailbox.
 */
public interface Caller {
  /** Called when the lock was granted at {@code revision}. */
  void granted(Granted attempt, FencingToken token, long revision);

  /** Called when the lock is unavailable and the request must not queue. */
  void busy();

  /** Called on an error that is not retryable. */
  void failed(Throwable error);

  /** Called on a retryable error. The wait continues. */
  void retrying(Throwable error);

  /** Called when the store has shown that others hold the lock or wait ahead. */
  void queued();

  /** Returns whether the caller has given up, although the mailbox has yet to process that. */
  boolean hasLeft();

  /** Returns the timeout of the call. */
  long timeoutNanos();
}
