package io.holdfast.kv;

/** Thrown when a write would exceed a bucket or store limit. Nothing was written. */
public class LimitExceededException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final long limit;
  private final long found;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public LimitExceededException(String message) {
    this(message, -1, -1);
  }

  /**
   * Creates an exception.
   *
   * @param message the detail message
   * @param limit the limit, usually in bytes
   * @param found the size that the write would have reached
   */
  public LimitExceededException(String message, long limit, long found) {
    super(message);
    this.limit = limit;
    this.found = found;
  }

  /**
   * Returns the limit, or -1 if unknown. Third-party servers do not report it, nor does the
   * JetStream API for creating or updating a bucket.
   */
  public long limit() {
    return limit;
  }

  /** Returns the size that the write would have reached, or -1 if unknown. */
  public long found() {
    return found;
  }
}
