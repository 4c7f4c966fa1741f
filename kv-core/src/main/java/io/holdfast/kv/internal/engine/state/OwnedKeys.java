package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.LeaseRef;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tracks the live keys of each lease, and the leases ended by the current command. */
final class OwnedKeys {
  private final Map<LeaseRef, TreeSet<String>> byLease = new HashMap<>();
  private final ArrayDeque<LeaseRef> ended = new ArrayDeque<>();

  void add(LeaseRef owner, String key) {
    byLease.computeIfAbsent(owner, unseen -> new TreeSet<>()).add(key);
  }

  void remove(LeaseRef owner, String key) {
    TreeSet<String> keys = byLease.get(owner);
    if (keys != null && keys.remove(key) && keys.isEmpty()) {
      byLease.remove(owner);
    }
  }

  /** Schedules the removal of a lease's keys, including any attached later in this command. */
  void recordEnded(LeaseRef lease) {
    ended.add(lease);
  }

  /** Returns the next ended lease that still owns keys, or null. */
  @Nullable LeaseRef nextEnded() {
    LeaseRef next = ended.poll();
    while (next != null && !byLease.containsKey(next)) {
      next = ended.poll();
    }
    return next;
  }

  /** Removes and returns the keys of {@code owner} in sorted order. */
  SortedSet<String> take(LeaseRef owner) {
    TreeSet<String> keys = byLease.remove(owner);
    return keys == null ? new TreeSet<>() : keys;
  }
}
