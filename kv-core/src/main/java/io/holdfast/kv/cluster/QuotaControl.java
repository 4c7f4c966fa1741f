package io.holdfast.kv.cluster;

import java.util.concurrent.CompletableFuture;

/** Reads and changes the memory quota of a running server or cluster. Thread-safe. */
public interface QuotaControl {
  /**
   * Reads the quota.
   *
   * @return the current usage and limit
   */
  CompletableFuture<QuotaStatus> quota();

  /**
   * Sets the quota on all nodes. It persists until changed, and data above it is kept.
   *
   * @param bytes the limit, or -1 for none
   * @return the new status
   */
  CompletableFuture<QuotaStatus> setQuota(long bytes);

  /**
   * Resets the quota to its default, a quarter of the smallest maximum heap among the nodes. All
   * nodes must be reachable.
   *
   * @return the new status
   */
  CompletableFuture<QuotaStatus> resetQuota();
}
