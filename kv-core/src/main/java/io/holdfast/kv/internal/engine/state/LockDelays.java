package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.LockLayout;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The lease times before which a restored store gives no key an owner, because the key may still
 * have a holder that the store does not know (guarantee G46). Immutable.
 *
 * @param store the end of the delay in all buckets; 0 unless restored
 * @param buckets the ends of longer delays, by name, so that they outlast a bucket's deletion
 */
record LockDelays(long store, SortedMap<String, Long> buckets) {
  static final LockDelays NONE = new LockDelays(0, Collections.emptySortedMap());

  LockDelays {
    buckets = Collections.unmodifiableSortedMap(new TreeMap<>(buckets));
  }

  /** Returns when {@code put} may have an owner. A group member excludes nobody. */
  long endFor(String bucket, Operation.Put put) {
    Long own = buckets.get(bucket);
    return own == null || LockLayout.isMember(put.key(), put.headers())
        ? store
        : Math.max(store, own);
  }

  /** Returns the first end after {@code now}, or {@link Long#MAX_VALUE} if there is none. */
  long nextEnd(long now) {
    long next = store > now ? store : Long.MAX_VALUE;
    if (!buckets.isEmpty()) {
      next = Math.min(next, Collections.min(buckets.values()));
    }
    return next;
  }

  /** Drops the ended delays of buckets, so that snapshots return to the older format. */
  LockDelays at(long now) {
    if (buckets.isEmpty() || Collections.min(buckets.values()) > now) {
      return this;
    }
    var running = new TreeMap<>(buckets);
    running.values().removeIf(end -> end <= now);
    return new LockDelays(store, running);
  }
}
