package io.holdfast.locks.internal.hold;

import io.holdfast.kv.FencingToken;

/**
 * Receives the progress of an attempt. Unless the attempt is cancelled, it ends with exactly one
 * call to one of the first four methods.
 */
public interface AttemptListener {
  /** Called when the lock was granted at {@code revision}. */
  void granted(Granted attempt, FencingToken token, long revision);

  /** Called when the lock is unavailable and the attempt must not queue. */
  void busy();

  /** Called when the attempt lost its ticket or lease. A new attempt may succeed. */
  void restart();

  /** Called on an error that is not retryable. */
  void failed(Throwable error);

  /** Called on a retryable error. The attempt continues. */
  void retrying(Throwable error);

  /** Called when the attempt waits behind a holder or another waiter. */
  void queued();

  /**
   * Called when the attempt is sealed and finds that the lock was free or changed hands. The
   * caller's wait then failed because of the queue, not because of one long hold.
   */
  void missed();
}
