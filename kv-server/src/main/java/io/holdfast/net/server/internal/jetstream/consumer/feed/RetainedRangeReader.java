package io.holdfast.net.server.internal.jetstream.consumer.feed;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.engine.table.BucketView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the matching entries retained in a revision range. To avoid a scan per read, the remaining
 * entries are recounted only when the count has halved. Confined to the consumer's thread.
 */
final class RetainedRangeReader {
  private final BucketView bucket;
  private final List<String> filters;
  private final long end;
  private final long newestOnlyUpTo;
  private final Scan walk;

  private long position;
  private long left;
  private long recountAt = Long.MAX_VALUE;

  /**
   * Creates a reader from {@code position} (exclusive) to {@code end} (inclusive).
   *
   * @param newestOnlyUpTo the revision up to which superseded entries are skipped
   */
  RetainedRangeReader(
      BucketView bucket, List<String> filters, long position, long end, long newestOnlyUpTo) {
    this.bucket = bucket;
    this.filters = filters;
    this.position = position;
    this.end = end;
    this.newestOnlyUpTo = newestOnlyUpTo;
    this.walk = new Scan();
  }

  /** Returns the last revision read. */
  long position() {
    return position;
  }

  /** Returns the next entries, or an empty slice at the end of the range. */
  ConsumerFeed.Slice read(int maxEntries, long maxBytes, long pendingBehind) {
    var entries = new ArrayList<Entry>();
    long bytes = 0;
    Entry next = walk.next(position + 1);
    while (next != null && entries.size() < maxEntries && bytes < maxBytes) {
      entries.add(next);
      bytes += next.key().length() + next.value().length() + next.headers().block().length();
      position = next.revision();
      next = walk.next(position + 1);
    }
    if (next == null) {
      position = end;
      return new ConsumerFeed.Slice(entries, pendingBehind);
    }
    left -= entries.size();
    return new ConsumerFeed.Slice(entries, left() + pendingBehind);
  }

  /** Returns an upper bound on the number of remaining entries. */
  long left() {
    if (left <= recountAt) {
      var counting = new Scan();
      long count = 0;
      for (Entry e = counting.next(position + 1); e != null; e = counting.next(e.revision() + 1)) {
        count++;
      }
      left = count;
      recountAt = count / 2;
    }
    return left;
  }

  /** Merges the matches of all filters in revision order, caching each filter's next match. */
  private final class Scan {
    private final @Nullable Entry[] nextOf = new Entry[filters.size()];
    private final boolean[] started = new boolean[filters.size()];

    @Nullable Entry next(long from) {
      Entry first = nearest(from);
      while (first != null && first.revision() <= newestOnlyUpTo && isSuperseded(first)) {
        first = nearest(first.revision() + 1);
      }
      return first == null || first.revision() > end ? null : first;
    }

    private @Nullable Entry nearest(long from) {
      Entry first = null;
      for (int i = 0; i < nextOf.length; i++) {
        Entry candidate = nextOf[i];
        if (!started[i] || (candidate != null && candidate.revision() < from)) {
          candidate = bucket.next(from, filters.get(i));
          nextOf[i] = candidate;
          started[i] = true;
        }
        if (candidate != null && (first == null || candidate.revision() < first.revision())) {
          first = candidate;
        }
      }
      return first;
    }

    private boolean isSuperseded(Entry entry) {
      Entry latest = bucket.latest(entry.key());
      return latest != null && latest.revision() > entry.revision();
    }
  }
}
