package io.holdfast.kv.internal.engine.table;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A table's entries, indexed by key and revision. Installing a snapshot replaces this object.
 *
 * <p>Only the apply thread may modify it or read its counters. Lookups are thread-safe as specified
 * by {@link KeyTable}, {@link SortedKeys} and {@link RevisionTree}.
 */
final class Contents {
  final KeyTable traces = new KeyTable();
  final SortedKeys sorted = new SortedKeys();
  final RevisionTree index = new RevisionTree();

  private long entries;
  private long keys;
  private long deletedKeys;
  private long bytes;
  private long surcharge;
  private long shortLivedMarkerBytes;

  /** Indexes snapshot entries, which must be in revision order. */
  static Contents of(Collection<StoredEntry> stored) {
    var contents = new Contents();
    for (StoredEntry next : stored) {
      KeyTrace trace = contents.traces.get(next.key());
      if (trace == null) {
        contents.insert(next);
      } else {
        contents.append(trace, next, 0);
      }
    }
    return contents;
  }

  long entries() {
    return entries;
  }

  long keys() {
    return keys;
  }

  long deletedKeys() {
    return deletedKeys;
  }

  long shortLivedMarkerBytes() {
    return shortLivedMarkerBytes;
  }

  long surcharge() {
    return surcharge;
  }

  long bytes() {
    return bytes;
  }

  /** Adds the first entry of a key. */
  void insert(StoredEntry stored) {
    index.put(stored);
    traces.put(new KeyTrace(stored));
    sorted.add(stored.key());
    keys++;
    deletedKeys += markers(stored);
    entries++;
    bytes += stored.size();
    surcharge += StateUsage.surcharge(stored);
    shortLivedMarkerBytes += ShortLivedMarkers.bytes(stored);
  }

  /** Appends an entry to a key and removes the key's {@code surplus} oldest entries. */
  void append(KeyTrace trace, StoredEntry stored, int surplus) {
    index.put(stored);
    deletedKeys += markers(stored) - markers(trace.newest());
    traces.put(trace.plus(stored, surplus));
    entries++;
    bytes += stored.size();
    surcharge += StateUsage.surcharge(stored);
    shortLivedMarkerBytes += ShortLivedMarkers.bytes(stored);
    if (surplus == 1) {
      forget(trace.oldest());
    } else if (surplus > 1) {
      trace.all().subList(0, surplus).forEach(this::forget);
    }
  }

  /** Removes an entry and returns the key's remaining history, or null if empty. */
  @Nullable KeyTrace remove(KeyTrace trace, StoredEntry stored) {
    KeyTrace left = trace.count() == 1 ? null : trace.without(stored);
    deletedKeys += (left == null ? 0 : markers(left.newest())) - markers(trace.newest());
    if (left == null) {
      traces.remove(stored.key());
      sorted.remove(stored.key());
      keys--;
    } else {
      traces.put(left);
    }
    forget(stored);
    return left;
  }

  /** Replaces a key's newest entry with one of the same revision. */
  void replaceNewest(KeyTrace trace, StoredEntry after) {
    index.put(after);
    traces.put(trace.withNewest(after));
  }

  private static int markers(StoredEntry stored) {
    return stored.isMarker() ? 1 : 0;
  }

  private void forget(StoredEntry stored) {
    index.remove(stored.revision());
    entries--;
    bytes -= stored.size();
    surcharge -= StateUsage.surcharge(stored);
    shortLivedMarkerBytes -= ShortLivedMarkers.bytes(stored);
  }
}
