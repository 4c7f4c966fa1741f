package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.watch.KeyFilter;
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

  /** Returns a scan of the contents of {@code state}, which also finds later entries. */
  static EntryScan of(KeyFilter filter, PublishedState state) {
    Contents contents = state.contents();
    if (filter.prefixes().isEmpty() && filter.patterns().size() <= MAX_LOOKUPS) {
      return (from, to) -> smallest(filter.patterns(), contents.traces, from, to);
    }
    return filter.matchesEveryKey() ? contents.index.walk()::next : new FilterScan(filter, state);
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
