package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.Entry;
import io.holdfast.kv.StoreClosedException;
import java.util.List;

/**
 * A filtered position in a bucket's revision order. It uses constant memory regardless of lag
 * (guarantees G20, G22, G24). Only {@link #close} and {@link #pending} are thread-safe.
 */
public interface Cursor extends AutoCloseable {
  /**
   * Reads the next matching entries and advances past them.
   *
   * @param maxEntries the maximum number of entries
   * @param maxBytes the size after which reading stops; the first entry is always included
   * @return the entries, or the reason the cursor cannot continue
   */
  Batch read(int maxEntries, long maxBytes);

  /** Returns the current number of unread matching entries. */
  long pending();

  /**
   * Returns the bucket's last revision when the cursor was opened, where the initial state ends.
   */
  long initialRevision();

  /**
   * Closes the cursor. A {@code ready} callback already in progress may still finish. Idempotent.
   */
  @Override
  void close();

  /** The result of a read. */
  sealed interface Batch {
    /**
     * A possibly empty batch.
     *
     * @param entries the entries in revision order
     * @param position the revision up to which all matching entries are read or superseded
     * @param pending the number of remaining matches, including writes in progress; 0 means that
     *     the entries read so far form a consistent view
     */
    record Entries(List<Entry> entries, long position, long pending) implements Batch {}

    /**
     * History between the position and {@code oldestRevision} was lost; open a new cursor and list
     * again.
     */
    record Compacted(long oldestRevision) implements Batch {}

    /** The bucket was deleted. */
    record BucketGone() implements Batch {}

    /** The store stopped after failing to apply a command. */
    record Stopped(StoreClosedException why) implements Batch {}
  }
}
