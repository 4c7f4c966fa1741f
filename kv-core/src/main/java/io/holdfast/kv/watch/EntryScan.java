package io.holdfast.kv.watch;

import io.holdfast.kv.StoredEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds retained entries in revision order whose key matches. Confined to its thread. */
@FunctionalInterface
interface EntryScan {
  /**
   * The maximum number of literal keys to look up on each step; beyond this, scanning is cheaper.
   */
  int MAX_LOOKUPS = 16;

  /** Returns the first matching entry in the inclusive revision range, or null. */
  @Nullable StoredEntry next(long from, long to);

  /** Chooses key lookups for literal filters and a revision scan for patterns. */
  static EntryScan of(KeyFilter filter, KeyTable traces, RevisionTree index) {
    List<String> keys = filter.literals();
    if (keys != null && keys.size() <= MAX_LOOKUPS) {
      return (from, to) -> smallest(keys, traces, from, to);
    }
    var walk = index.walk();
    if (filter.matchesEveryKey()) {
      return walk::next;
    }
    return (from, to) -> {
      StoredEntry found = walk.next(from, to);
      while (found != null && !filter.matches(found.key())) {
        found = walk.next(found.revision() + 1, to);
      }
      return found;
    };
  }

  private static @Nullable StoredEntry smallest(
      List<String> keys, KeyTable traces, long from, long to) {
    StoredEntry smallest = null;
    for (String key : keys) {
      KeyTrace trace = traces.get(key);
      if (trace == null) {
        continue;
      }
      for (StoredEntry kept : trace.all()) {
        long revision = kept.revision();
        if (revision >= from
            && revision <= to
            && (smallest == null || revision < smallest.revision())) {
          smallest = kept;
        }
      }
    }
    return smallest;
  }
}
