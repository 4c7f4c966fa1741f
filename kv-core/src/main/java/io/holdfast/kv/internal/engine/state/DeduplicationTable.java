package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Names;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.StateUsage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores a bucket's message IDs and outcomes for deduplication (guarantee G5). NATS IDs are
 * retained for the duplicate window. Holdfast clients may retry for longer, so their outcomes are
 * retained for at least {@link MessageId.Request#SHORTEST_MEMORY}. Both tables are in expiry order
 * and use lease time.
 */
final class DeduplicationTable {
  /** A NATS message ID and the outcome of its write. */
  record Accepted(String id, long leaseNanos, Outcome.Written outcome) {}

  private final HashMap<String, Accepted> foreign = new HashMap<>();
  private final ChunkedQueue<Accepted> foreignByAge = new ChunkedQueue<>();
  private final LinkedHashMap<String, ClientOutcomes> clients = new LinkedHashMap<>();

  /** Quota usage, excluding the outcomes in {@link #clients}. */
  private long bytes;

  private long answers;

  /** Returns the total quota usage. */
  long bytes() {
    return bytes + answers * StateUsage.ANSWER_BYTES;
  }

  /** Returns the quota usage of one NATS message ID. */
  static long bytes(String id) {
    return (long) StateUsage.ID_BYTES + Names.utf8Length(id);
  }

  private static long clientBytes(String client) {
    return (long) StateUsage.CLIENT_BYTES + Names.utf8Length(client);
  }

  /** Returns the stored outcome for {@code id}, or null for a new write. */
  @Nullable Outcome lookup(MessageId id, long contentHash, long leaseNanos, long windowNanos) {
    evict(leaseNanos, windowNanos);
    if (id instanceof MessageId.Foreign named) {
      Accepted first = foreign.get(named.id());
      return first == null ? null : asDuplicate(first.outcome());
    }
    if (id instanceof MessageId.Request request) {
      ClientOutcomes known = clients.get(request.client());
      if (known == null) {
        return null;
      }
      int before = known.size();
      Outcome first = known.find(request, contentHash, leaseNanos - forClients(windowNanos));
      answers += known.size() - before;
      return first;
    }
    return null;
  }

  /** Stores the first outcome for {@code id}. */
  void store(MessageId id, long contentHash, Outcome outcome, long leaseNanos) {
    if (id instanceof MessageId.Foreign named) {
      if (outcome instanceof Outcome.Written written) {
        accept(new Accepted(named.id(), leaseNanos, written));
      }
    } else if (id instanceof MessageId.Request request) {
      ClientOutcomes known = clients.remove(request.client());
      if (known == null) {
        known = new ClientOutcomes();
        bytes += clientBytes(request.client());
      }
      int before = known.size();
      known.add(request, contentHash, outcome, leaseNanos);
      answers += known.size() - before;
      clients.put(request.client(), known);
    }
  }

  /** Returns the NATS message IDs, oldest first. */
  Collection<Accepted> captureForeign() {
    return foreignByAge.capture();
  }

  /** Returns the clients, least recently active first. */
  List<ClientOutcomes.Captured> captureClients() {
    var captured = new ArrayList<ClientOutcomes.Captured>();
    clients.forEach((client, answers) -> captured.add(answers.capture(client)));
    return captured;
  }

  void restore(Collection<Accepted> accepted, List<ClientOutcomes.Captured> captured) {
    accepted.forEach(this::accept);
    for (ClientOutcomes.Captured next : captured) {
      var known = new ClientOutcomes(next);
      clients.put(next.client(), known);
      bytes += clientBytes(next.client());
      answers += known.size();
    }
  }

  /** Evicts IDs and clients whose retention period has elapsed. */
  void evict(long leaseNanos, long windowNanos) {
    long before = leaseNanos - windowNanos;
    for (Accepted oldest = foreignByAge.peek();
        oldest != null && oldest.leaseNanos() <= before;
        oldest = foreignByAge.peek()) {
      foreignByAge.remove();
      foreign.remove(oldest.id());
      bytes -= bytes(oldest.id());
    }
    long idleSince = leaseNanos - forClients(windowNanos);
    var idle = clients.entrySet().iterator();
    while (idle.hasNext()) {
      var client = idle.next();
      if (client.getValue().lastLeaseNanos() > idleSince) {
        break;
      }
      idle.remove();
      bytes -= clientBytes(client.getKey());
      answers -= client.getValue().size();
    }
  }

  private void accept(Accepted accepted) {
    bytes += bytes(accepted.id());
    foreign.put(accepted.id(), accepted);
    foreignByAge.add(accepted);
  }

  private static long forClients(long windowNanos) {
    return Math.max(windowNanos, MessageId.Request.SHORTEST_MEMORY.toNanos());
  }

  static Outcome asDuplicate(Outcome first) {
    return first instanceof Outcome.Written written
        ? new Outcome.Written(
            written.incarnation(), written.firstRevision(), written.operations(), true)
        : first;
  }

  static Outcome reused(MessageId.Request request) {
    return new Outcome.Refused(
        new Refusal(Refusal.Code.REQUEST_ID_REUSED, request.client(), -1, request.sequence(), 0));
  }
}
