package io.holdfast.kv.state;

import io.holdfast.kv.KeyRange;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.StoredEntry;
import io.holdfast.kv.state.internal.PrefixIndex;
import io.holdfast.kv.watch.EntryTable;
import io.holdfast.kv.watch.KeyFilter;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorted key indexes for prefix queries. Each index is built on first use, so other buckets pay
 * nothing; results do not depend on when it was built.
 *
 * <p>Live keys have a separate index because a busy lock queue leaves thousands of markers per live
 * entry.
 */
final class KeyIndex {
  private final EntryTable table;

  /** All keys with a retained value or marker. */
  private @Nullable NavigableSet<String> all;

  /** The keys whose newest entry is live. */
  private @Nullable NavigableSet<String> live;

  private final PrefixIndex prefixes = new PrefixIndex(this::scan);

  KeyIndex(EntryTable table) {
    this.table = table;
  }

  /** Updates the indexes after the newest entry of {@code key} has changed. */
  void changed(String key) {
    if (all == null && live == null) {
      return;
    }
    StoredEntry newest = table.newest(key);
    note(all, key, newest != null);
    boolean isLive = newest != null && newest.isLive();
    note(live, key, isLive);
    prefixes.update(key, isLive ? newest : null);
  }

  private static void note(@Nullable NavigableSet<String> index, String key, boolean belongs) {
    if (index != null && belongs) {
      index.add(key);
    } else if (index != null) {
      index.remove(key);
    }
  }

  /** Returns the lowest live revision under {@code prefix}, or 0 if none. */
  long oldestLiveUnder(String prefix) {
    var entries = prefixes.under(prefix);
    return entries.isEmpty() ? 0 : entries.firstKey();
  }

  /** Returns the oldest live, lease-owned entry under {@code prefix}, or null. */
  @Nullable StoredEntry oldestOwnedUnder(String prefix) {
    for (StoredEntry entry : prefixes.under(prefix).values()) {
      if (entry.owner().isPresent()) {
        return entry;
      }
    }
    return null;
  }

  /** Returns the highest live revision under {@code prefix}, or 0 if none. */
  long newestLiveUnder(String prefix) {
    var entries = prefixes.under(prefix);
    return entries.isEmpty() ? 0 : entries.lastKey();
  }

  boolean hasFewerLiveUnder(String prefix, long count) {
    return prefixes.under(prefix).size() < count;
  }

  RangeResult read(KeyRange range) {
    Optional<String> prefix = range.prefix();
    if (prefix.isPresent()) {
      return range.select(prefixes.under(prefix.get()));
    }
    var single = new TreeMap<Long, StoredEntry>();
    add(single, range.filter());
    return range.select(single);
  }

  private NavigableMap<Long, StoredEntry> scan(String prefix) {
    var found = new TreeMap<Long, StoredEntry>();
    for (String key : live().tailSet(prefix, true)) {
      if (!key.startsWith(prefix)) {
        break;
      }
      add(found, key);
    }
    return found;
  }

  /** Returns the highest revision of a matching value or marker, or 0 if none. */
  long newestMatching(String filter) {
    if (KeyFilter.isLiteral(filter)) {
      StoredEntry newest = table.newest(filter);
      return newest == null ? 0 : newest.revision();
    }
    var compiled = KeyFilter.of(filter);
    String prefix = KeyFilter.literalPrefix(filter);
    long revision = 0;
    for (String key : all().tailSet(prefix, true)) {
      if (!key.startsWith(prefix)) {
        break;
      }
      StoredEntry newest = table.newest(key);
      if (newest != null && compiled.matches(key)) {
        revision = Math.max(revision, newest.revision());
      }
    }
    return revision;
  }

  /**
   * Returns a superset of the matching live entries in revision order, or null if that would
   * require visiting more than {@code most} keys or building an index.
   */
  @Nullable List<StoredEntry> liveUnder(KeyFilter filter, int most) {
    var found = new TreeMap<Long, StoredEntry>();
    int visited = 0;
    for (String pattern : filter.patterns()) {
      String prefix = KeyFilter.literalPrefix(pattern);
      if (prefix.length() == pattern.length()) {
        visited++;
        add(found, pattern);
        continue;
      }
      if (live == null || prefix.isEmpty()) {
        return null;
      }
      for (String key : live.tailSet(prefix, true)) {
        if (!key.startsWith(prefix)) {
          break;
        }
        if (++visited > most) {
          return null;
        }
        add(found, key);
      }
    }
    return List.copyOf(found.values());
  }

  private void add(Map<Long, StoredEntry> found, String key) {
    StoredEntry newest = table.newest(key);
    if (newest != null && newest.isLive()) {
      found.put(newest.revision(), newest);
    }
  }

  private NavigableSet<String> all() {
    NavigableSet<String> known = all;
    if (known == null) {
      known = index(newest -> true);
      all = known;
    }
    return known;
  }

  private NavigableSet<String> live() {
    NavigableSet<String> known = live;
    if (known == null) {
      known = index(StoredEntry::isLive);
      live = known;
    }
    return known;
  }

  private NavigableSet<String> index(Predicate<StoredEntry> wanted) {
    var index = new TreeSet<String>();
    table.forEachTrace(
        trace -> {
          if (wanted.test(trace.newest())) {
            index.add(trace.key());
          }
        });
    return index;
  }
}
