package io.holdfast.kv;

/**
 * Thrown when a store has been closed or has stopped permanently. The call had no effect. Open a
 * new store instead of retrying.
 */
public class StoreClosedException extends UnavailableException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public StoreClosedException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public StoreClosedException(String message, Throwable cause) {
    super(message, cause);
  }
}
