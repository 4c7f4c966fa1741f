package io.holdfast.kv;

/** Thrown when stored data fails validation. Corrupt data is never served. */
public class DamagedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public DamagedException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public DamagedException(String message, Throwable cause) {
    super(message, cause);
  }
}
