package io.holdfast.kv;

/**
 * Thrown when too many requests are in flight. The call had no effect and can be retried after a
 * backoff.
 */
public class OverloadedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final long limit;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public OverloadedException(String message) {
    this(message, -1);
  }

  /**
   * Creates an exception.
   *
   * @param message the detail message
   * @param limit the maximum number of requests in flight
   */
  public OverloadedException(String message, long limit) {
    super(message);
    this.limit = limit;
  }

  /** Returns the maximum number of requests in flight, or -1 if unknown. */
  public long limit() {
    return limit;
  }
}
