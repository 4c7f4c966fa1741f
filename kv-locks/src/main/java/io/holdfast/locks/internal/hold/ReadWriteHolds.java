package io.holdfast.locks.internal.hold;

import io.holdfast.locks.internal.protocol.RequesterId;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Indexes a client's read and write holds by key. The holds of one thread share a key prefix.
 * Thread-safe.
 */
public final class ReadWriteHolds {
  private final ConcurrentNavigableMap<String, HeldLock> holds = new ConcurrentSkipListMap<>();

  /** Adds a hold if it belongs to a read-write lock. */
  void add(HeldLock held) {
    String key = held.keys().lock();
    if (SharedKeys.isOfReadWriteLock(key)) {
      holds.put(key, held);
    }
  }

  void remove(HeldLock ended) {
    holds.remove(ended.keys().lock());
  }

  /** Returns the requester's active hold under the prefix {@code holders}, or null. */
  public @Nullable HeldLock held(String holders, RequesterId requester) {
    String own = holders + requester.digits();
    for (var held : holds.tailMap(own).entrySet()) {
      if (!held.getKey().startsWith(own)) {
        return null;
      }
      if (!held.getValue().isOver()) {
        return held.getValue();
      }
    }
    return null;
  }
}
