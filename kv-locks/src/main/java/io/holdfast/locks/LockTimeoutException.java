package io.holdfast.locks;

import io.holdfast.kv.HoldfastException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lock is not granted within the timeout. The request is withdrawn and nothing is
 * held.
 */
public final class LockTimeoutException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String lock;
  private final Duration timeout;
  private final transient LockStatus.@Nullable Holder holder;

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
    this(message, lock, timeout, lastError, null);
  }

  /**
   * Creates the exception with the holder that blocked the call.
   *
   * @param message the detail message
   * @param lock the lock name
   * @param timeout the timeout that expired
   * @param lastError the last store error, or null if the lock was busy
   * @param holder the holder, or null if it is unknown
   */
  public LockTimeoutException(
      String message,
      String lock,
      Duration timeout,
      @Nullable Throwable lastError,
      LockStatus.@Nullable Holder holder) {
    super(message);
    if (lastError != null) {
      initCause(lastError);
    }
    this.lock = lock;
    this.timeout = timeout;
    this.holder = holder;
  }

  /**
   * {@return the last holder that the call saw, or empty if it saw none} Of several holders it is
   * the newest. On NATS, its value may be omitted.
   */
  public Optional<LockStatus.Holder> holder() {
    return Optional.ofNullable(holder);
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
