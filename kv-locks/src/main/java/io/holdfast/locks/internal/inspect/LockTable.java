package io.holdfast.locks.internal.inspect;

import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.inspect.LockState.Kind;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The locks of one bucket at one revision; see {@code docs/contributing/lock-protocol.md}.
 * Immutable.
 */
public final class LockTable {
  /** Matches all holds, tickets and semaphore sizes. */
  public static final List<String> FILTERS = filtersOfToken("*");

  private static final Comparator<LockEntry> OLDEST_FIRST =
      Comparator.comparingLong(LockEntry::order);

  private final List<LockState> locks;
  private final Map<String, Entry> sizes = new HashMap<>();

  private record Id(String token, Kind kind) {}

  private record Parties(List<LockEntry> holders, List<LockEntry> waiters) {}

  /** Decodes the live entries that match {@link #FILTERS}, and ignores keys under {@code job}. */
  public LockTable(List<Entry> entries) {
    var byId = new HashMap<Id, Parties>();
    for (Entry entry : entries) {
      String[] tokens = entry.key().split("\\.", 5);
      Kind kind =
          switch (tokens[0]) {
            case "lock", "queue" -> Kind.MUTEX;
            case "rw" -> Kind.READ_WRITE;
            case "semaphore" -> Kind.SEMAPHORE;
            default -> null;
          };
      if (kind == null) {
        continue;
      }
      if (kind == Kind.SEMAPHORE && tokens.length == 3) {
        sizes.put(LockKeys.decode(tokens[1]), entry);
        continue;
      }
      boolean waiting = tokens[kind == Kind.MUTEX ? 0 : 2].equals("queue");
      if (!waiting || LockRecord.of(entry) != null) {
        Parties parties =
            byId.computeIfAbsent(
                new Id(tokens[1], kind), id -> new Parties(new ArrayList<>(), new ArrayList<>()));
        (waiting ? parties.waiters() : parties.holders())
            .add(new LockEntry(kind == Kind.READ_WRITE ? tokens[3] : "", entry));
      }
    }
    var all = new ArrayList<LockState>();
    byId.forEach((id, parties) -> {
      parties.holders().sort(OLDEST_FIRST);
      parties.waiters().sort(OLDEST_FIRST);
      all.add(
          new LockState(
              LockKeys.decode(id.token()), id.kind(), parties.holders(), parties.waiters()));
    });
    all.sort(Comparator.comparing(LockState::name).thenComparing(LockState::kind));
    this.locks = List.copyOf(all);
  }

  /** Returns the filters for the locks of all kinds that have this name. */
  public static List<String> filters(String name) {
    return filtersOfToken(LockKeys.token(name));
  }

  private static List<String> filtersOfToken(String token) {
    return Stream.of(
            "lock.%s", "queue.%s.*.*", "rw.%s.*.*.>", "semaphore.%s.*.*", "semaphore.%s.size")
        .map(filter -> filter.replace("%s", token))
        .toList();
  }

  /** Returns the locks that have a holder or a waiter, by name and kind. */
  public List<LockState> locks() {
    return locks;
  }

  /** Returns the mutex with this name, which may be free. */
  public LockState mutex(String name) {
    return locks.stream()
        .filter(lock -> lock.kind() == Kind.MUTEX && lock.name().equals(name))
        .findFirst()
        .orElseGet(() -> new LockState(name, Kind.MUTEX, List.of(), List.of()));
  }

  /** Returns whether a semaphore has fewer holders than permits. */
  boolean hasFreePermit(LockState semaphore) {
    if (semaphore.holders().isEmpty()) {
      return true;
    }
    // Only a resized semaphore keeps its size entry.
    Entry size = sizes.get(semaphore.name());
    String permits =
        size != null
            ? size.value().utf8()
            : semaphore.holders().get(0).entry().headers().first(SharedKeys.PERMITS).orElse("");
    return permits.matches("[0-9]{1,9}") && semaphore.holders().size() < Integer.parseInt(permits);
  }
}
