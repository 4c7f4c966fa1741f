package io.holdfast.locks;

import io.holdfast.kv.HoldfastException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lock is not granted within the timeout. The request is withdrawn and nothing is held.
 */
public final class LockTimeoutException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final Duration timeout;

  LockTimeoutException(Acquisition.Wish wish, Duration timeout, @Nullable Throwable lastError) {
    super(
        wish.what()
            + " was not granted within "
            + timeout.toMillis()
            + " ms"
            + (lastError == null
                ? ": " + wish.obstacle()
                : ", last error: " + lastError.getMessage()));
    if (lastError != null) {
      initCause(lastError);
    }
    this.lock = wish.name();
    this.timeout = timeout;
  }

  /**
 * {@return the name of the lock}
 */
  public String lock() {
    return lock;
  }

  /**
 * {@return the timeout that expired}
 */
  public Duration timeout() {
    return timeout;
  }
}
