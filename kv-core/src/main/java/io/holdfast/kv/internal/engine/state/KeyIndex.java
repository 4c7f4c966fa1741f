package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.KeyRange;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.KeyPrefixes;
import io.holdfast.kv.internal.engine.table.KeyTrace;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import io.holdfast.kv.watch.KeyFilter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Answers prefix queries on the apply thread.
 *
 * <p>Live keys have an index of their own, because a busy lock queue leaves thousands of markers
 * per live entry. It is built on first use, so other buckets pay nothing; results do not depend on
 * when.
 */
final class KeyIndex {
  private final EntryTable table;

  /** The keys whose newest entry is live. */
  private @Nullable NavigableSet<String> live;

  private final PrefixIndex prefixes = new PrefixIndex(this::scan);

  KeyIndex(EntryTable table) {
    this.table = table;
  }

  /** Updates the indexes after the newest entry of {@code key} has changed. */
  void changed(String key) {
    if (live == null) {
      return;
    }
    StoredEntry newest = table.newest(key);
    boolean isLive = newest != null && newest.isLive();
    if (isLive) {
      live.add(key);
    } else {
      live.remove(key);
    }
    prefixes.update(key, isLive ? newest : null);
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
    visitLive(
        prefix,
        key -> {
          add(found, key);
          return true;
        });
    return found;
  }

  private boolean visitLive(String prefix, Predicate<String> visitor) {
    for (String key : live().tailSet(prefix, true)) {
      if (!key.startsWith(prefix)) {
        break;
      }
      if (!visitor.test(key)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the highest revision of a matching value or marker, or 0 if none. */
  long newestMatching(String filter) {
    long[] newest = {0};
    forEachMatch(filter, trace -> newest[0] = Math.max(newest[0], trace.newest().revision()));
    return newest[0];
  }

  /** Visits the history of each matching key, in no order. */
  void forEachMatch(String pattern, Consumer<KeyTrace> action) {
    var filter = KeyFilter.of(pattern);
    Consumer<KeyTrace> ifMatching =
        trace -> {
          if (filter.matches(trace.key())) {
            action.accept(trace);
          }
        };
    Collection<String> keys = table.prefixes().candidates(filter, Integer.MAX_VALUE);
    if (keys == null) {
      table.forEachTrace(ifMatching);
    } else {
      keys.stream().map(table::trace).filter(Objects::nonNull).forEach(ifMatching);
    }
  }

  /**
   * Returns the newest entries of a superset of the matching live keys, in no order, or null if
   * there are more than {@code few}, and another thread had better scan the bucket.
   */
  @Nullable List<StoredEntry> liveUnder(KeyFilter filter, int few) {
    int most = (int) Math.max(few, Math.min(BucketView.SHORT_SCAN, table.keys() / 8));
    KeyPrefixes index = live == null ? table.prefixes() : this::visitLive;
    Collection<String> keys = index.candidates(filter, most);
    return keys == null ? null : keys.stream().map(table::newest).filter(Objects::nonNull).toList();
  }

  private void add(Map<Long, StoredEntry> found, String key) {
    StoredEntry newest = table.newest(key);
    if (newest != null && newest.isLive()) {
      found.put(newest.revision(), newest);
    }
  }

  private NavigableSet<String> live() {
    if (live == null) {
      var index = new TreeSet<String>();
      table.forEachTrace(trace -> {
        if (trace.newest().isLive()) {
          index.add(trace.key());
        }
      });
      live = index;
    }
    return live;
  }
}
