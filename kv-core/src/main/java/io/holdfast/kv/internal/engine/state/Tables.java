package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import io.holdfast.kv.internal.engine.table.RepublishListener;
import io.holdfast.kv.internal.engine.table.Republishing;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.internal.engine.table.StoreView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The read views of all buckets. Written by the apply thread and readable from any thread. */
final class Tables implements StoreView {
  private static final int MAX_CHECKED_BUCKETS = 256;

  private final ConcurrentHashMap<String, EntryTable> byName = new ConcurrentHashMap<>();
  final Republishing republishing = new Republishing();
  private volatile StateUsage usage = new StateUsage(0, StateUsage.NO_QUOTA);
  private final List<Runnable> bucketsListeners = new CopyOnWriteArrayList<>();
  private volatile QuotaSource quotaSource = QuotaSource.LEGACY;
  private volatile boolean reserveUpgraded;
  private volatile long wallNanos;
  private volatile long lastIncarnation;
  private volatile LockDelays delays = LockDelays.NONE;
  private volatile @Nullable Throwable failure;

  @Override
  public @Nullable BucketView bucket(String name) {
    return byName.get(name);
  }

  @Override
  public List<String> bucketNames() {
    return byName.keySet().stream().sorted().toList();
  }

  @Override
  public StateUsage usage() {
    return usage;
  }

  @Override
  public QuotaSource quotaSource() {
    return quotaSource;
  }

  @Override
  public boolean isReserveUpgraded() {
    return reserveUpgraded;
  }

  @Override
  public Duration lockDelay(long leaseNanos) {
    return until(delays.store(), leaseNanos);
  }

  @Override
  public Duration lockDelay(String bucket, long leaseNanos) {
    return until(delays.buckets().getOrDefault(bucket, 0L), leaseNanos);
  }

  private static Duration until(long end, long leaseNanos) {
    return Duration.ofNanos(Math.max(0, end - leaseNanos));
  }

  @Override
  public Instant time() {
    return Instant.EPOCH.plusNanos(wallNanos);
  }

  @Override
  public long lastIncarnation() {
    return lastIncarnation;
  }

  void showLastIncarnation(long incarnation) {
    lastIncarnation = incarnation;
  }

  void showTime(long epochNanos) {
    wallNanos = epochNanos;
  }

  /** Publishes the delays if they have changed. */
  void showDelays(LockDelays running) {
    if (!delays.equals(running)) {
      delays = running;
    }
  }

  @Override
  public void addListener(RepublishListener listener) {
    republishing.add(listener);
  }

  @Override
  public void removeListener(RepublishListener listener) {
    republishing.remove(listener);
  }

  /** Publishes the usage if it has changed. */
  void usage(long bytes, long quota, QuotaSource source, boolean upgraded) {
    StateUsage before = usage;
    if (before.bytes() != bytes || before.quota() != quota) {
      usage = new StateUsage(bytes, quota);
    }
    if (quotaSource != source) {
      quotaSource = source;
    }
    if (reserveUpgraded != upgraded) {
      reserveUpgraded = upgraded;
    }
  }

  @Override
  public void addBucketsListener(Runnable changed) {
    bucketsListeners.add(changed);
  }

  @Override
  public void removeBucketsListener(Runnable changed) {
    bucketsListeners.remove(changed);
  }

  /** Notifies listeners that a bucket was created, reconfigured or deleted. */
  void changed() {
    bucketsListeners.forEach(Runnable::run);
  }

  /** Fails current and future readers, because the state may be partially updated. */
  void fail(Throwable cause) {
    failure = cause;
    byName.values().forEach(table -> table.fail(cause));
  }

  /**
   * Returns whether any bucket is watched. With many buckets, assuming so is cheaper than checking.
   */
  boolean isWatched() {
    if (byName.size() > MAX_CHECKED_BUCKETS) {
      return true;
    }
    for (EntryTable table : byName.values()) {
      if (table.isWatched()) {
        return true;
      }
    }
    return false;
  }

  boolean isSound() {
    return failure == null;
  }

  void requireSound() {
    Throwable cause = failure;
    if (cause != null) {
      throw EntryTable.halfChanged(cause);
    }
  }

  void put(String name, EntryTable table) {
    byName.put(name, table);
    changed();
  }

  void remove(String name) {
    byName.remove(name);
    changed();
  }
}
