package io.holdfast.net.server.internal.jetstream.consumer.feed;

import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.Cursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A feed backed by a bucket cursor. If the cursor falls behind compaction, the feed opens a new one
 * at the current revision and first reads the retained entries in between. Confined to the
 * consumer's thread.
 */
public final class CursorFeed implements ConsumerFeed {
  private final BucketView bucket;
  private final List<String> filters;
  private final Runnable ready;
  private final long newestOnlyUpTo;

  /** Null while the feed is suspended. */
  private @Nullable Cursor cursor;

  private long position;
  private @Nullable RetainedRangeReader gap;

  public CursorFeed(
      BucketView bucket, List<String> filters, Start start, long position, Runnable ready) {
    this.bucket = bucket;
    this.filters = filters;
    this.ready = ready;
    this.position = position;
    Cursor first = open(start);
    this.cursor = first;
    this.newestOnlyUpTo = start instanceof Start.Latest ? first.initialRevision() : 0;
  }

  private CursorFeed(
      BucketView bucket, List<String> filters, long position, long newestOnlyUpTo, Runnable ready) {
    this.bucket = bucket;
    this.filters = filters;
    this.ready = ready;
    this.position = position;
    this.newestOnlyUpTo = newestOnlyUpTo;
  }

  /** Creates a suspended feed that resumes after {@code position} on its first read. */
  public static CursorFeed suspended(
      BucketView bucket, List<String> filters, long position, long newestOnlyUpTo, Runnable ready) {
    return new CursorFeed(bucket, filters, position, newestOnlyUpTo, ready);
  }

  @Override
  public @Nullable Slice read(int maxEntries, long maxBytes) {
    Cursor current = activeCursor();
    while (true) {
      RetainedRangeReader open = gap;
      if (open != null) {
        Slice slice = open.read(maxEntries, maxBytes, current.pending());
        position = Math.max(position, open.position());
        if (!slice.entries().isEmpty()) {
          return slice;
        }
        gap = null;
      }
      Cursor.Batch batch = current.read(maxEntries, maxBytes);
      if (batch instanceof Cursor.Batch.Entries entries) {
        position = Math.max(position, entries.position());
        return new Slice(entries.entries(), entries.pending());
      }
      if (batch instanceof Cursor.Batch.BucketGone || batch instanceof Cursor.Batch.Stopped) {
        return null;
      }
      current.close();
      current = reopenAfterGap();
    }
  }

  private Cursor activeCursor() {
    Cursor current = cursor;
    if (current != null) {
      return current;
    }
    // A cursor opened at a revision returns superseded entries too, which an unfinished listing
    // must skip.
    if (position < newestOnlyUpTo && bucket.config().history() > 1) {
      return reopenAfterGap();
    }
    current = open(Start.from(position + 1));
    cursor = current;
    return current;
  }

  /** Opens a cursor for new entries and a reader for the retained entries before it. */
  private Cursor reopenAfterGap() {
    Cursor next = open(Start.UPDATES);
    cursor = next;
    gap =
        new RetainedRangeReader(bucket, filters, position, next.initialRevision(), newestOnlyUpTo);
    return next;
  }

  private Cursor open(Start start) {
    return bucket.open(new WatchOptions(filters, start, true, true), ready);
  }

  @Override
  public long pending() {
    boolean wasSuspended = cursor == null;
    Cursor current = activeCursor();
    RetainedRangeReader open = gap;
    long pending = current.pending() + (open == null ? 0 : open.left());
    if (wasSuspended) {
      suspend();
    }
    return pending;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public long incarnation() {
    return bucket.id().incarnation();
  }

  @Override
  public long newestOnlyUpTo() {
    return newestOnlyUpTo;
  }

  @Override
  public @Nullable Entry at(long revision) {
    return bucket.at(revision);
  }

  @Override
  public void suspend() {
    close();
    cursor = null;
    gap = null;
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
    }
  }
}
