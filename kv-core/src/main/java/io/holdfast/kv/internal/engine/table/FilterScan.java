package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.watch.KeyFilter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries that match a filter, at a cost that depends on their number if the filter has
 * literal prefixes. Confined to its thread.
 *
 * <p>It walks the revisions, which is cheapest while matches are dense. After as many misses as
 * there are keys under the prefixes, it collects the revisions of those keys and jumps between
 * them. Each is looked up again, so the result is that of a walk, also beside a writer.
 */
final class FilterScan implements EntryScan {
  private static final int FIRST_ATTEMPT = 32;

  /** Bounds the memory of a cursor that is not read. */
  private static final int MAX_REVISIONS = 1 << 16;

  private final KeyFilter filter;
  private final Contents contents;
  private final RevisionTree.Walk walk;

  /** A revision that was published before this scan, so that the keys have all entries up to it. */
  private final long complete;

  private long misses;
  private long attemptAt = FIRST_ATTEMPT;

  /** The matching revisions up to {@link #complete}, sorted, or null while walking. */
  private long @Nullable [] revisions;

  FilterScan(KeyFilter filter, PublishedState state) {
    this.filter = filter;
    this.contents = state.contents();
    this.complete = state.lastRevision();
    this.walk = contents.index.walk();
  }

  @Override
  public @Nullable StoredEntry next(long from, long to) {
    long low = from;
    if (low > complete) {
      revisions = null;
    }
    while (true) {
      if (revisions != null && low <= complete) {
        StoredEntry found = collected(revisions, low, to);
        if (found != null) {
          return found;
        }
        low = complete + 1;
      }
      StoredEntry found = walk.next(low, to);
      if (found == null || filter.matches(found.key())) {
        return found;
      }
      low = found.revision() + 1;
      if (++misses == attemptAt && attemptAt <= MAX_REVISIONS) {
        attemptAt *= 2;
        revisions = Math.min(to, complete) - low > misses ? collect((int) misses) : revisions;
      }
    }
  }

  /** Returns the number of entries that were visited in vain. */
  long misses() {
    return misses;
  }

  private @Nullable StoredEntry collected(long[] sorted, long from, long to) {
    int first = Arrays.binarySearch(sorted, from);
    for (int at = first < 0 ? -first - 1 : first; at < sorted.length && sorted[at] <= to; at++) {
      StoredEntry retained = contents.index.get(sorted[at]);
      if (retained != null) {
        return retained;
      }
    }
    return null;
  }

  private long @Nullable [] collect(int mostKeys) {
    Collection<String> keys = contents.sorted.candidates(filter, mostKeys);
    if (keys == null) {
      return null;
    }
    var found = new long[keys.size()];
    int count = 0;
    for (String key : keys) {
      KeyTrace trace = filter.matches(key) ? contents.traces.get(key) : null;
      for (StoredEntry kept : trace == null ? List.<StoredEntry>of() : trace.all()) {
        if (count == MAX_REVISIONS) {
          return null;
        }
        if (kept.revision() <= complete) {
          found = count < found.length ? found : Arrays.copyOf(found, 2 * count);
          found[count++] = kept.revision();
        }
      }
    }
    Arrays.sort(found, 0, count);
    return Arrays.copyOf(found, count);
  }
}
