package io.holdfast.kv;

/** Thrown when a read or watch needs history that is no longer retained. */
public final class CompactedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final long oldestRevision;

  /**
   * Creates an exception.
   *
   * @param bucket the bucket name
   * @param oldestRevision the first revision from which history is complete
   */
  public CompactedException(String bucket, long oldestRevision) {
    super(
        "the history of bucket '"
            + bucket
            + "' is compacted before revision "
            + oldestRevision
            + ": list it again");
    this.oldestRevision = oldestRevision;
  }

  /** Returns the first revision from which history is complete. */
  public long oldestRevision() {
    return oldestRevision;
  }
}
