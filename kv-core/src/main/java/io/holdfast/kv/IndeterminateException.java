package io.holdfast.kv;

/**
 * Thrown when the outcome of a write is unknown: it may have been applied, or may still be. Read
 * the key before deciding whether to retry.
 */
public class IndeterminateException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public IndeterminateException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public IndeterminateException(String message, Throwable cause) {
    super(message, cause);
  }
}
