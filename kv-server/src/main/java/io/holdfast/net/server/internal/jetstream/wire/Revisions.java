package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.engine.table.BucketView;
import org.jspecify.annotations.Nullable;

/** Searches a bucket's entries by revision. */
public final class Revisions {
  private Revisions() {}

  /**
   * Returns the first revision created at or after {@code epochNanos}, or the last revision plus
   * one.
   */
  public static long firstAtOrAfter(BucketView bucket, long epochNanos) {
    long low = 1;
    long high = bucket.lastRevision() + 1;
    // Binary search works because creation times never decrease.
    while (low < high) {
      long middle = low + (high - low) / 2;
      Entry entry = bucket.next(middle, ">");
      if (entry == null || entry.createdEpochNanos() >= epochNanos) {
        high = middle;
      } else {
        low = entry.revision() + 1;
      }
    }
    return low;
  }

  /** Returns the latest retained entry that matches, or null. */
  public static @Nullable Entry newestMatching(BucketView bucket, String keyFilter) {
    Entry newest = null;
    Entry found = bucket.next(1, keyFilter);
    while (found != null) {
      newest = found;
      found = bucket.next(found.revision() + 1, keyFilter);
    }
    return newest;
  }

  /** Counts the matching entries from revision {@code from}. Takes linear time. */
  public static long count(BucketView bucket, long from, String keyFilter) {
    long count = 0;
    Entry found = bucket.next(from, keyFilter);
    while (found != null) {
      count++;
      found = bucket.next(found.revision() + 1, keyFilter);
    }
    return count;
  }
}
