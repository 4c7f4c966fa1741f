package io.holdfast.kv;

/**
 * The base class of all Holdfast exceptions. If a write fails with {@link IndeterminateException},
 * it may have been applied. Any other subclass means that the write was not applied and never will
 * be.
 */
public abstract class HoldfastException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  protected HoldfastException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  protected HoldfastException(String message, Throwable cause) {
    super(message, cause);
  }
}
