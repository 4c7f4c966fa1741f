package io.holdfast.net.internal.json;

/**
 * Thrown when a body is not valid JSON or has an invalid field. The message names the field and its
 * value.
 */
public final class MalformedJsonException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message. */
  public MalformedJsonException(String message) {
    super(message);
  }

  /** Creates an exception with a message and a cause. */
  public MalformedJsonException(String message, Throwable cause) {
    super(message, cause);
  }
}
