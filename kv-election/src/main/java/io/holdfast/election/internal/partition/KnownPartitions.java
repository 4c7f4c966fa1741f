package io.holdfast.election.internal.partition;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The partitions that one worker knows. An invalid change has no effect. Thread-safe. */
final class KnownPartitions {
  private final PartitionKeys keys;
  private Set<String> names = new HashSet<>();
  private long bytes;
  private @Nullable Set<String> snapshot;

  KnownPartitions(PartitionKeys keys, Collection<String> initial) {
    this.keys = keys;
    replace(initial);
  }

  synchronized void add(String name) {
    if (!names.contains(name)) {
      bytes = checkSize(bytes + sizeOf(name));
      names.add(name);
      snapshot = null;
    }
  }

  synchronized void remove(String name) {
    if (names.remove(name)) {
      bytes -= sizeOf(name);
      snapshot = null;
    }
  }

  synchronized void replace(Collection<String> all) {
    var next = new HashSet<>(all);
    if (!next.equals(names)) {
      bytes = checkSize(next.stream().mapToLong(this::sizeOf).sum());
      names = next;
      snapshot = null;
    }
  }

  /** Returns an immutable copy, which is the same object until the next change. */
  synchronized Set<String> snapshot() {
    if (snapshot == null) {
      snapshot = Set.copyOf(names);
    }
    return snapshot;
  }

  private long sizeOf(String name) {
    return (long) LockKeys.token(keys.lock(name)).length()
        - LockKeys.encode(keys.lockPrefix()).length()
        + 1;
  }

  private long checkSize(long total) {
    if (total > PartitionList.MAX_BYTES) {
      throw new InvalidArgumentException(
          "the names of the partitions of '%s' take %s bytes, but the limit is %s: use shorter names or several sets"
              .formatted(keys.set(), total, PartitionList.MAX_BYTES));
    }
    return total;
  }
}
