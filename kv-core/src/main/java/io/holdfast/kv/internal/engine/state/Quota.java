package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import io.holdfast.kv.internal.engine.table.StateUsage;
import org.jspecify.annotations.Nullable;

/**
 * The size limit and usage of the whole state. Accounting is deterministic, so all replicas reject
 * the same writes. Confined to the apply thread.
 */
final class Quota {
  private static final int RESERVE_DIVISOR = 16;
  private static final long MIN_RESERVE = 64 << 10;

  private long limit = StateUsage.NO_QUOTA;
  private QuotaSource source = QuotaSource.LEGACY;
  private long reserveFrom;
  private boolean reserveUpgraded;
  private long used;

  /** The part of {@link #used} that disappears within minutes and is exempt from the limit. */
  private long shortLived;

  /**
   * The part of the quota that snapshots store.
   *
   * @param reserveFrom the usage at which the reserve starts: the limit, or more if the state
   *     already exceeded it when it was set
   * @param reserveUpgraded whether the reserve ignores short-lived bytes
   */
  record Setting(long limit, QuotaSource source, long reserveFrom, boolean reserveUpgraded) {}

  Setting setting() {
    return new Setting(limit, source, reserveFrom, reserveUpgraded);
  }

  void restore(Setting setting) {
    limit = setting.limit();
    source = setting.source();
    reserveFrom = setting.reserveFrom();
    reserveUpgraded = setting.reserveUpgraded();
  }

  QuotaSource source() {
    return source;
  }

  /** Returns whether writes must be decided exactly as the first release decides them. */
  boolean isLegacy() {
    return source == QuotaSource.LEGACY;
  }

  long limit() {
    return limit;
  }

  boolean isSet() {
    return limit != StateUsage.NO_QUOTA;
  }

  /** Returns the usage, which can exceed the limit because of markers or a lowered limit. */
  long used() {
    return used;
  }

  /** Sets the limit in bytes, or {@link StateUsage#NO_QUOTA}. */
  void limit(long bytes) {
    limit = bytes;
    if (!isLegacy()) {
      source = QuotaSource.EXPLICIT;
      placeReserve();
    }
  }

  /** Applies a default. The caller must then recount all buckets and call {@link #placeReserve}. */
  void useDefault(long bytes, boolean reset) {
    boolean explicit = isLegacy() ? isSet() : source == QuotaSource.EXPLICIT;
    if (explicit && !reset) {
      source = QuotaSource.EXPLICIT;
    } else {
      source = QuotaSource.DEFAULT;
      limit = bytes;
    }
  }

  void upgradeReserve() {
    reserveUpgraded = true;
  }

  boolean isReserveUpgraded() {
    return reserveUpgraded;
  }

  void placeReserve() {
    reserveFrom = Math.max(limit, used);
  }

  /**
   * Returns whether the reserve for locks covers {@code growth}. It is closed to buckets larger
   * than half of it, so that the bucket that filled the store cannot exhaust it. Short-lived bytes
   * do not count, because a busy lock leaves more of them than the reserve holds.
   */
  boolean fitsReserve(long bucketBytes, long growth) {
    long reserve = Math.max(MIN_RESERVE, limit / RESERVE_DIVISOR);
    long counted = reserveUpgraded ? used - shortLived : used;
    return !isLegacy()
        && bucketBytes + growth <= reserve / 2
        && counted + growth - reserveFrom <= reserve;
  }

  /** Returns a rejection if {@code growth} bytes would exceed the quota, otherwise null. */
  @Nullable Refusal refusal(String subject, long growth) {
    return isSet() && growth > 0 && used + growth > limit
        ? new Refusal(Refusal.Code.QUOTA_EXCEEDED, subject, -1, limit, used + growth)
        : null;
  }

  Share share() {
    return new Share();
  }

  /** The quota usage of one bucket. */
  final class Share {
    private long config;
    private long counted;
    private long countedShortLived;

    /** Returns the additional bytes that the new configuration would use. */
    long growth(BucketConfig after) {
      return StateUsage.ofConfig(after) - config;
    }

    void configured(BucketConfig now) {
      config = StateUsage.ofConfig(now);
    }

    /** Recomputes the bucket's usage in constant time. */
    void count(EntryTable table, long otherBytes, long shortLivedBytes) {
      count(
          config
              + StateUsage.ofEntries(table.entries(), table.bytes())
              + (isLegacy() ? 0 : table.surcharge())
              + otherBytes,
          shortLivedBytes);
    }

    /** Returns the size that decides whether the bucket may use the reserve. */
    long reserveBytes() {
      return reserveUpgraded ? counted - countedShortLived : counted;
    }

    /** Releases the usage of a deleted bucket. */
    void end() {
      count(0, 0);
    }

    private void count(long now, long nowShortLived) {
      used += now - counted;
      counted = now;
      shortLived += nowShortLived - countedShortLived;
      countedShortLived = nowShortLived;
    }
  }
}
