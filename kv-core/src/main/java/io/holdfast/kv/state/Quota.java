package io.holdfast.kv.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.command.Refusal;
import io.holdfast.kv.watch.EntryTable;
import io.holdfast.kv.watch.StateUsage;
import org.jspecify.annotations.Nullable;

/**
 * The size limit and usage of the whole state. Accounting is deterministic, so all replicas reject
 * the same writes. Confined to the apply thread.
 */
final class Quota {
  private long limit = StateUsage.NO_QUOTA;
  private long used;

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

    /** Returns the additional bytes that the new configuration would use. */
    long growth(BucketConfig after) {
      return StateUsage.ofConfig(after) - config;
    }

    void configured(BucketConfig now) {
      config = StateUsage.ofConfig(now);
    }

    /** Recomputes the bucket's usage in constant time. */
    void count(EntryTable table, DeduplicationTable ids) {
      count(config + StateUsage.ofEntries(table.entries(), table.bytes()) + ids.bytes());
    }

    /** Releases the usage of a deleted bucket. */
    void end() {
      count(0);
    }

    private void count(long now) {
      used += now - counted;
      counted = now;
    }
  }
}
