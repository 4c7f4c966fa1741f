package io.holdfast.locks.internal.hold;

import io.holdfast.locks.internal.protocol.RequesterId;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Indexes a client's read and write holds by side and thread. Thread-safe. */
public final class ReadWriteHolds {
  private final ConcurrentNavigableMap<String, HeldLock> holds = new ConcurrentSkipListMap<>();

  /** Adds a hold if it belongs to a read-write lock. */
  void add(HeldLock held) {
    if (SharedKeys.isOfReadWriteLock(held.keys().lock())) {
      holds.put(indexKey(held), held);
    }
  }

  void remove(HeldLock ended) {
    if (SharedKeys.isOfReadWriteLock(ended.keys().lock())) {
      holds.remove(indexKey(ended));
    }
  }

  /** Inserts the requester between the prefix of the holders and the attempt ID. */
  private static String indexKey(HeldLock held) {
    String key = held.keys().lock();
    int id = key.lastIndexOf('.') + 1;
    return key.substring(0, id) + held.requester().id().digits() + key.substring(id);
  }

  /** Returns the requester's active hold under the prefix {@code holders}, or null. */
  public @Nullable HeldLock held(String holders, RequesterId requester) {
    String own = holders + requester.digits();
    for (var held : holds.tailMap(own).entrySet()) {
      if (!held.getKey().startsWith(own)) {
        return null;
      }
      if (!held.getValue().isOver() && !held.getValue().deferred().isPending()) {
        return held.getValue();
      }
    }
    return null;
  }
}
