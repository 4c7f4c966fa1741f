package io.holdfast.locks.internal.inspect;

import io.holdfast.locks.internal.inspect.LockState.Kind;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.RequesterId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The wait-for graph of a bucket's locks, built in linear time. Immutable.
 *
 * <p>A mutex or read-write lock is deadlocked if any holder waits for a deadlocked lock, and a
 * semaphore if all its holders do.
 */
public final class WaitGraph {
  private final LockTable table;
  private final IdentityHashMap<LockState, List<Edge>> edges = new IdentityHashMap<>();
  private final Set<LockState> deadlocked = identitySet();

  /** A holder of {@code lock} whose thread waits for {@code awaited} with {@code ticket}. */
  public record Edge(LockState lock, LockEntry holder, LockState awaited, LockEntry ticket) {}

  /**
   * The locks that keep a lock unavailable.
   *
   * @param links the lock, followed by the lock that a holder of the previous one waits for
   * @param deadlock the lock in {@code links} that closes a cycle, or null
   */
  public record Chain(List<LockState> links, @Nullable LockState deadlock) {}

  private record Ticket(LockState lock, LockEntry waiter, boolean blocked) {}

  public WaitGraph(LockTable table) {
    this.table = table;
    Map<RequesterId, Ticket> tickets = newestTickets(table);
    for (LockState lock : table.locks()) {
      for (LockEntry holder : lock.holders()) {
        Ticket ticket = tickets.get(requester(holder));
        // A ticket older than the grant may be left over from acquiring it.
        if (ticket != null
            && ticket.blocked()
            && ticket.waiter().order() > holder.order()
            && !LockRecord.isResting(holder.entry())) {
          edges
              .computeIfAbsent(lock, key -> new ArrayList<>())
              .add(new Edge(lock, holder, ticket.lock(), ticket.waiter()));
        }
      }
    }
    findDeadlocked();
  }

  private static Map<RequesterId, Ticket> newestTickets(LockTable table) {
    var tickets = new HashMap<RequesterId, Ticket>();
    for (LockState lock : table.locks()) {
      // Readers that have no writer to wait for are about to be admitted.
      boolean blocked =
          switch (lock.kind()) {
            case MUTEX -> true;
            case SEMAPHORE -> !table.hasFreePermit(lock);
            case READ_WRITE ->
                lock.holders().stream().anyMatch(LockEntry::isWriter)
                    || lock.waiters().stream().anyMatch(LockEntry::isWriter);
          };
      for (LockEntry waiter : lock.waiters()) {
        tickets.merge(
            requester(waiter),
            new Ticket(lock, waiter, blocked),
            (one, other) -> one.waiter().order() > other.waiter().order() ? one : other);
      }
    }
    tickets.remove(RequesterId.UNKNOWN);
    return tickets;
  }

  private static RequesterId requester(LockEntry party) {
    LockRecord record = LockRecord.of(party.entry());
    return record == null ? RequesterId.UNKNOWN : RequesterId.of(record.attempt());
  }

  /** Assumes that every lock is deadlocked, and removes those that can make progress. */
  private void findDeadlocked() {
    var incoming = new IdentityHashMap<LockState, List<Edge>>();
    var blockedHolders = new IdentityHashMap<LockState, Integer>();
    var live = new ArrayDeque<LockState>();
    for (LockState lock : table.locks()) {
      List<Edge> own = edges.getOrDefault(lock, List.of());
      own.forEach(
          edge -> incoming.computeIfAbsent(edge.awaited(), key -> new ArrayList<>()).add(edge));
      if (isBlocked(lock, own.size())) {
        blockedHolders.put(lock, own.size());
        deadlocked.add(lock);
      } else {
        live.add(lock);
      }
    }
    while (!live.isEmpty()) {
      for (Edge edge : incoming.getOrDefault(live.remove(), List.of())) {
        LockState lock = edge.lock();
        if (!isBlocked(lock, blockedHolders.merge(lock, -1, Integer::sum))
            && deadlocked.remove(lock)) {
          live.add(lock);
        }
      }
    }
  }

  private static boolean isBlocked(LockState lock, int blockedHolders) {
    return blockedHolders > 0
        && (lock.kind() != Kind.SEMAPHORE || blockedHolders == lock.holders().size());
  }

  /** Returns the wait that best explains a lock: one that leads to a deadlock, if it is in one. */
  private @Nullable Edge next(LockState lock) {
    return edges.getOrDefault(lock, List.of()).stream()
        .filter(edge -> !deadlocked.contains(lock) || deadlocked.contains(edge.awaited()))
        .findFirst()
        .orElse(null);
  }

  /** Follows the waits that start at a lock of the table. */
  public Chain chain(LockState first) {
    var links = new ArrayList<LockState>();
    Set<LockState> seen = identitySet();
    LockState lock = first;
    while (lock != null && seen.add(lock)) {
      links.add(lock);
      Edge edge = next(lock);
      lock = edge == null ? null : edge.awaited();
    }
    return new Chain(List.copyOf(links), lock != null && deadlocked.contains(lock) ? lock : null);
  }

  /** Returns the locks whose holders can decide the {@link #chain} of {@code first}. */
  Set<LockState> reachable(LockState first) {
    Set<LockState> seen = identitySet();
    var open = new ArrayDeque<>(List.of(first));
    while (!open.isEmpty()) {
      LockState lock = open.remove();
      if (seen.add(lock)) {
        edges.getOrDefault(lock, List.of()).forEach(edge -> open.add(edge.awaited()));
      }
    }
    return seen;
  }

  /** Returns the holder whose wait {@link #chain} follows, or else the oldest. */
  Optional<LockEntry> blockingHolder(LockState lock) {
    return Optional.ofNullable(next(lock))
        .map(Edge::holder)
        .or(() -> lock.holders().stream().findFirst());
  }

  /** Returns whether a holder of the lock is known to wait for a lock. */
  public boolean hasWaitingHolder(LockState lock) {
    return edges.containsKey(lock);
  }

  /** Returns whether the lock is in a deadlock, or waits for one. */
  public boolean isDeadlocked(LockState lock) {
    return deadlocked.contains(lock);
  }

  /** Returns the cycles, each as the waits that form it. */
  public List<List<Edge>> deadlocks() {
    var cycles = new ArrayList<List<Edge>>();
    Set<LockState> seen = identitySet();
    for (LockState first : table.locks()) {
      var path = new ArrayList<Edge>();
      var positions = new IdentityHashMap<LockState, Integer>();
      LockState lock = first;
      Edge edge;
      while (deadlocked.contains(lock) && seen.add(lock) && (edge = next(lock)) != null) {
        positions.put(lock, path.size());
        path.add(edge);
        lock = edge.awaited();
      }
      Integer start = positions.get(lock);
      if (start != null) {
        cycles.add(List.copyOf(path.subList(start, path.size())));
      }
    }
    return cycles;
  }

  /** Compares by identity, because hashing a lock would visit all its waiters. */
  private static Set<LockState> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }
}
