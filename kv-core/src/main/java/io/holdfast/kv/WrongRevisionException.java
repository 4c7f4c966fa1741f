package io.holdfast.kv;

/** Thrown when a conditional write finds an unexpected revision. Nothing was written. */
public final class WrongRevisionException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String bucket;
  private final String key;
  private final long expected;
  private final long actual;

  /**
   * Creates an exception for a key revision mismatch.
   *
   * @param bucket the bucket name
   * @param key the key
   * @param expected the expected revision
   * @param actual the revision found, 0 if none, or -1 if the server did not report it
   */
  public WrongRevisionException(String bucket, String key, long expected, long actual) {
    super(
        "key '"
            + key
            + "' in bucket '"
            + bucket
            + (actual < 0 ? "' is at an unknown revision" : "' is at revision " + actual)
            + ", expected "
            + expected
            + ": read it again before writing");
    this.bucket = bucket;
    this.key = key;
    this.expected = expected;
    this.actual = Math.max(0, actual);
  }

  /**
   * Creates an exception for a bucket revision mismatch.
   *
   * @param bucket the bucket name
   * @param expected the expected revision
   * @param actual the revision found
   */
  public WrongRevisionException(String bucket, long expected, long actual) {
    super(
        "bucket '"
            + bucket
            + "' is at revision "
            + actual
            + ", expected "
            + expected
            + ": review the newer changes and try again");
    this.bucket = bucket;
    this.key = "";
    this.expected = expected;
    this.actual = actual;
  }

  /** Returns the bucket name. */
  public String bucket() {
    return bucket;
  }

  /** Returns the key, or an empty string if the bucket's revision was compared. */
  public String key() {
    return key;
  }

  /** Returns the expected revision. */
  public long expected() {
    return expected;
  }

  /**
   * Returns the revision found, or 0 if there is none or a third-party server did not report it.
   */
  public long actual() {
    return actual;
  }
}
