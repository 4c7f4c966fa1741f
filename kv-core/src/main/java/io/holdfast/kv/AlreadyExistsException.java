package io.holdfast.kv;

/** Thrown when a bucket or key cannot be created because it already exists. */
public class AlreadyExistsException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String bucket;
  private final String key;
  private final long revision;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public AlreadyExistsException(String message) {
    super(message);
    this.bucket = "";
    this.key = "";
    this.revision = 0;
  }

  private AlreadyExistsException(String bucket, String key, long revision) {
    super(
        "key '"
            + key
            + "' in bucket '"
            + bucket
            + "' exists"
            + (revision > 0 ? " at revision " + revision : " already")
            + ": update it at "
            + (revision > 0 ? "that" : "its")
            + " revision, or delete it first");
    this.bucket = bucket;
    this.key = key;
    this.revision = revision;
  }

  /**
   * Creates an exception for an existing key.
   *
   * @param bucket the bucket name
   * @param key the key
   * @param revision the key's current revision, or 0 if unknown
   * @return the exception
   */
  public static AlreadyExistsException ofKey(String bucket, String key, long revision) {
    return new AlreadyExistsException(bucket, key, revision);
  }

  /**
   * Returns the bucket of the existing key, or an empty string if the conflict is not about a key.
   */
  public String bucket() {
    return bucket;
  }

  /** Returns the existing key, or an empty string if the conflict is not about a key. */
  public String key() {
    return key;
  }

  /** Returns the key's current revision, or 0 if unknown. */
  public long revision() {
    return revision;
  }
}
