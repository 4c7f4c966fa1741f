package io.holdfast.kv.internal.engine.table;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe, lock-free view of all buckets. Each call observes the state at some instant during
 * the call.
 */
public interface StoreView {
  /**
   * Returns the named bucket, or null if absent. The view stays readable after the bucket is
   * deleted.
   */
  @Nullable BucketView bucket(String name);

  /** Returns all bucket names in sorted order. */
  List<String> bucketNames();

  /** Returns the highest incarnation that any bucket has had, including deleted ones. */
  long lastIncarnation();

  /** Returns the total usage and the quota. */
  StateUsage usage();

  /** Returns how the quota was chosen. */
  QuotaSource quotaSource();

  /** Returns whether the reserve for locks ignores short-lived markers and request outcomes. */
  boolean isReserveUpgraded();

  /** Returns how long after a lease time a restored store rejects owned keys in all buckets. */
  Duration lockDelay(long leaseNanos);

  /** Returns the rest of a bucket's own, longer lock delay, or zero if it has none. */
  Duration lockDelay(String bucket, long leaseNanos);

  /** Returns the latest timestamp in the log. It stays if a clock is set back. */
  Instant time();

  /** Registers a listener for entries republished from now on. */
  void addListener(RepublishListener listener);

  /**
   * Registers a callback for bucket creation, deletion and reconfiguration. It runs on the apply
   * thread and must not block.
   */
  void addBucketsListener(Runnable changed);

  /** Unregisters a bucket callback. A call in progress may still finish. */
  void removeBucketsListener(Runnable changed);

  /** Unregisters a republish listener. A call in progress may still finish. */
  void removeListener(RepublishListener listener);
}
