package io.holdfast.kv;

/** Thrown when the owning lease of a write is not alive. Nothing was written. */
public final class LeaseGoneException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final LeaseRef lease;

  /**
   * Creates an exception.
   *
   * @param bucket the bucket name
   * @param lease the lease that is not alive
   */
  public LeaseGoneException(String bucket, LeaseRef lease) {
    super("lease '" + lease + "' in bucket '" + bucket + "' is not alive: acquire a new one");
    this.lease = lease;
  }

  /** Returns the lease that is not alive. */
  public LeaseRef lease() {
    return lease;
  }
}
