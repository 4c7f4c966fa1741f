package io.holdfast.locks;

import io.holdfast.kv.HoldfastException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lock is not granted within the timeout. The request is withdrawn and nothing is
 * held.
 */
public final class LockTimeoutException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final Duration timeout;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param lock the lock name
   * @param timeout the timeout that expired
   * @param lastError the last store error, or null if the lock was busy
   */
  public LockTimeoutException(
      String message, String lock, Duration timeout, @Nullable Throwable lastError) {
    super(message);
    if (lastError != null) {
      initCause(lastError);
    }
    this.lock = lock;
    this.timeout = timeout;
  }

  /** {@return the name of the lock} */
  public String lock() {
    return lock;
  }

  /** {@return true if others had the lock, or false if the store failed; see {@link #getCause}} */
  public boolean isBusy() {
    return getCause() == null;
  }

  /** {@return the timeout that expired} */
  public Duration timeout() {
    return timeout;
  }
}
