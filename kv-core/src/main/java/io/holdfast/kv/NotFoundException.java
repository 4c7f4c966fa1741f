package io.holdfast.kv;

/** Thrown when a bucket, key or revision does not exist. */
public class NotFoundException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String bucket;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public NotFoundException(String message) {
    super(message);
    this.bucket = "";
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public NotFoundException(String message, Throwable cause) {
    super(message, cause);
    this.bucket = "";
  }

  private NotFoundException(String bucket, String message) {
    super(message);
    this.bucket = bucket;
  }

  /**
   * Creates an exception for a missing bucket.
   *
   * @param bucket the bucket name
   * @return the exception
   */
  public static NotFoundException ofBucket(String bucket) {
    return new NotFoundException(bucket, "bucket '" + bucket + "' does not exist: create it first");
  }

  /** Returns the name of the missing bucket, or an empty string if something else is missing. */
  public String bucket() {
    return bucket;
  }
}
