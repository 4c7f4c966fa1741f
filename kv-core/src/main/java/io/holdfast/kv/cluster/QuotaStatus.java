package io.holdfast.kv.cluster;

/**
 * The memory quota of a server or cluster.
 *
 * @param used the bytes counted against the quota
 * @param quota the limit in bytes, or -1 for none
 * @param isDefault whether the limit is derived from the heap size
 * @param heap the smallest maximum heap of the nodes in bytes, or 0 if one does not report it
 */
public record QuotaStatus(long used, long quota, boolean isDefault, long heap) {
  /**
   * Creates a status whose heap is unknown.
   *
   * @param used the usage in bytes
   * @param quota the limit in bytes, or -1 for none
   * @param isDefault whether the limit is derived from the heap
   */
  public QuotaStatus(long used, long quota, boolean isDefault) {
    this(used, quota, isDefault, 0);
  }

  /** {@return the largest quota that the heap can hold safely, a third of it, or 0 if unknown} */
  public long maxSafeQuota() {
    return heap / 3;
  }
}
