package io.holdfast.kv;

/** Thrown when credentials are missing, invalid or lack the required permission. */
public class UnauthorisedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public UnauthorisedException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public UnauthorisedException(String message, Throwable cause) {
    super(message, cause);
  }
}
