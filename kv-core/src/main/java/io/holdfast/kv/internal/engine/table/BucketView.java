package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.watch.KeyFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe, lock-free view of one bucket's applied state. Readers never observe a partial
 * transaction.
 */
public interface BucketView {
  /** The most key comparisons that a thread may make while others wait for it. */
  int SHORT_SCAN = 10_000;

  /** Returns the bucket's name and incarnation. */
  BucketId id();

  /** Returns the current configuration. */
  BucketConfig config();

  /** Returns the configuration and counters at a single revision. */
  BucketStatus status();

  /** Returns the copy positions, keyed by {@link io.holdfast.kv.BucketSource#id}. */
  Map<String, SourcePosition> sourcePositions();

  /** Returns the durable consumers by name. The map may reflect later changes. */
  default Map<String, StoredConsumer> consumers() {
    return Map.of();
  }

  /** Returns the last revision visible to readers. */
  long lastRevision();

  /** Returns the newest value or marker of {@code key}, or null if none is retained. */
  @Nullable Entry latest(String key);

  /** Returns the entry at {@code revision}, or null if it is not retained. */
  @Nullable Entry at(long revision);

  /** Returns the first matching entry at or after revision {@code from}, or null. */
  @Nullable Entry next(long from, String filter);

  /** Returns whether finding all matches from a revision stays near {@link #SHORT_SCAN}. */
  boolean isShortScan(long from, KeyFilter filter);

  /** Returns the retained entries of {@code key}, oldest first. */
  List<Entry> history(String key);

  /**
   * Opens a cursor.
   *
   * @param options the filters and starting point
   * @param ready called on the apply thread when entries arrive or the bucket is deleted, but only
   *     after a {@link Cursor#read} that returned less than requested; must not block or call the
   *     cursor
   * @return the cursor
   */
  Cursor open(WatchOptions options, Runnable ready);
}
