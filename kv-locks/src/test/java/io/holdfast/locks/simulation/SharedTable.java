package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.simulation.LogObserver;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holders, waiters and sizes of read-write locks and semaphores as the log has them, read entry by
 * entry from the key layout that {@code docs/contributing/lock-protocol.md} states, without any
 * code of the locks themselves.
 */
final class SharedTable implements LogObserver {
  private final String bucketName;
  private final List<SharedChecker> checkers;
  private final Map<String, Long> leaseBirths = new HashMap<>();
  private final Map<String, Standing> standings = new TreeMap<>();
  private long seen;
  private long grants;

  SharedTable(String bucketName, List<SharedChecker> checkers) {
    this.bucketName = bucketName;
    this.checkers = checkers;
  }

  /**
   * A hold or a ticket.
   *
   * @param writes whether it is a hold that admits nobody else
   */
  record Place(
      String key,
      String attempt,
      LeaseRef lease,
      boolean owned,
      boolean writes,
      FencingToken token) {
    boolean waitsToWrite() {
      return key.contains(".queue.writer.");
    }
  }

  /** One lock or semaphore. */
  static final class Standing {
    private final String name;
    private final Map<String, Place> holders = new TreeMap<>();
    private final Map<String, Place> tickets = new TreeMap<>();
    private int permits = Integer.MAX_VALUE;

    private Standing(String name) {
      this.name = name;
    }

    String name() {
      return name;
    }

    Collection<Place> holders() {
      return holders.values();
    }

    Collection<Place> tickets() {
      return tickets.values();
    }

    /** How many may hold it. */
    int permits() {
      return permits;
    }
  }

  @Override
  public void applied(EntryHeader header, Command command, Outcome outcome, StoreView after) {
    BucketView bucket = after.bucket(bucketName);
    if (bucket == null || bucket.lastRevision() == seen) {
      return;
    }
    for (Entry entry = bucket.next(seen + 1, ">");
        entry != null;
        entry = bucket.next(entry.revision() + 1, ">")) {
      change(entry);
    }
    seen = bucket.lastRevision();
    checkers.forEach(checker -> checker.settled(this));
  }

  /** Whether the session is alive after the last entry seen. */
  boolean isAlive(LeaseRef lease) {
    Long birth = leaseBirths.get(lease.key());
    return birth != null && birth == lease.revision();
  }

  Collection<Standing> standings() {
    return standings.values();
  }

  /** Whether the log names a holder with {@code token}. */
  boolean names(String name, FencingToken token) {
    return standings.values().stream()
        .filter(standing -> standing.name.equals(name))
        .flatMap(standing -> standing.holders.values().stream())
        .anyMatch(holder -> holder.token().equals(token));
  }

  long grants() {
    return grants;
  }

  private void change(Entry entry) {
    String[] key = entry.key().split("\\.", -1);
    if (key[0].equals("lease")) {
      if (entry.isMarker()) {
        leaseBirths.remove(entry.key());
      } else {
        leaseBirths.putIfAbsent(entry.key(), entry.revision());
      }
      return;
    }
    var standing = standings.computeIfAbsent(key[0] + "." + key[1], _ -> new Standing(key[1]));
    switch (key[2]) {
      case "size" -> {
        // The limit still applies after a temporary entry has expired.
        if (!entry.isMarker()) {
          standing.permits = Integer.parseInt(entry.value().utf8());
        }
      }
      case "queue" -> place(standing.tickets, entry);
      case "held" -> held(standing, entry);
      default -> throw new IllegalStateException("not a key of the lock protocol: " + entry);
    }
  }

  private void held(Standing standing, Entry entry) {
    if (!entry.isMarker()) {
      grants++;
      checkers.forEach(checker -> checker.admitted(place(entry), standing, this));
    }
    place(standing.holders, entry);
  }

  private static void place(Map<String, Place> places, Entry entry) {
    if (entry.isMarker()) {
      places.remove(entry.key());
    } else {
      places.put(entry.key(), place(entry));
    }
  }

  private static Place place(Entry entry) {
    var lease = LeaseRef.parse(header(entry, "Lock-Lease"));
    return new Place(
        entry.key(),
        header(entry, "Lock-Attempt"),
        lease,
        entry.owner().filter(lease::equals).isPresent(),
        entry.key().contains(".held.writer."),
        entry.token());
  }

  private static String header(Entry entry, String name) {
    return entry
        .headers()
        .first(name)
        .orElseThrow(() -> new IllegalStateException(entry + " has no header " + name));
  }
}
