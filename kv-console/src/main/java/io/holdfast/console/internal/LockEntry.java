package io.holdfast.console.internal;

import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.List;
import java.util.stream.Stream;

/** A hold or a ticket of any kind of lock; see {@code docs/lock-protocol.md}. */
record LockEntry(String kind, String name, boolean waiting, String mode, Entry entry) {
  /** Matches all holds and tickets. */
  static final List<String> FILTERS = filters("*");

  /** Returns the filters for the locks with the escaped name {@code token}. */
  static List<String> filters(String token) {
    return Stream.of("lock.%s", "queue.%s.*.*", "rw.%s.*.*.>", "semaphore.%s.*.*")
        .map(filter -> filter.replace("%s", token))
        .toList();
  }

  /** Decodes an entry that matches {@link #FILTERS}. */
  static LockEntry of(Entry entry) {
    String[] tokens = entry.key().split("\\.", -1);
    String name = LockKeys.decode(tokens[1]);
    return switch (tokens[0]) {
      case "rw" ->
          new LockEntry("read-write lock", name, tokens[2].equals("queue"), tokens[3], entry);
      case "semaphore" -> new LockEntry("semaphore", name, tokens[2].equals("queue"), "", entry);
      default -> new LockEntry("mutex", name, tokens[0].equals("queue"), "", entry);
    };
  }
}
