package io.holdfast.cli.agent;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Exchange;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves acquire, renew and release by ID. Confined to the loop. */
final class TimedHolds {
  static final int MAX_HOLDS = 10_000;

  /** A release goes on in the background if the store is slow. */
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(2);

  private static final String RELEASED = "it was released";
  private static final String UNKNOWN =
      "it was released before it was granted, or the agent has restarted. After a restart, it may be held until its TTL ends: release it with ?receipt=RECEIPT, or free a lock with 'holdfast lock evict NAME --holder TOKEN', adding '--bucket elections' for an election";
  private static final String UNCONFIRMED =
      "the store has not confirmed the release yet. If the agent stops first, the hold lasts until"
          + " its TTL ends, or until you release it with ?receipt=RECEIPT";

  private final Clients clients;
  private final Loop loop;
  private final Runnable onEnd;
  private final Map<String, TimedHold> holds = new HashMap<>();

  /** Why recent holds ended, oldest first. A late retry of their acquire must not take another. */
  private final Map<String, String> ended = new LinkedHashMap<>();

  /** The grants of those holds that an error has left in the store for their callers' deadlines. */
  private final Map<String, Receipt> leftToExpire = new HashMap<>();

  private boolean stopping;

  TimedHolds(Clients clients, Loop loop, Runnable onEnd) {
    this.clients = clients;
    this.loop = loop;
    this.onEnd = onEnd;
  }

  void acquire(Exchange exchange, Kind kind, String name, Parameters parameters) {
    String id = parameters.id();
    var request = parameters.request(kind, name, clients.defaults);
    Duration atMost = parameters.atMost();
    Duration wait = parameters.waitTime();
    TimedHold hold = holds.get(id);
    if (hold == null) {
      if (ended.containsKey(id)) {
        exchange.respond(gone(id));
        return;
      }
      if (holds.size() >= MAX_HOLDS) {
        throw new OverloadedException(
            "the agent keeps at most " + MAX_HOLDS + " holds: release some and retry");
      }
      hold = new TimedHold(id, request, wait, atMost, clients, loop, reason -> remove(id, reason));
      holds.put(id, hold);
      hold.await(exchange, wait);
    } else if (hold.request.equals(request)) {
      hold.retry(exchange, wait);
    } else {
      throw new InvalidArgumentException(
          "the id '" + id + "' belongs to another request: use a new random id for each hold");
    }
  }

  void renew(Exchange exchange, String id) {
    TimedHold hold = holds.get(Parameters.checkId(id));
    if (hold == null) {
      exchange.respond(gone(id));
    } else if (stopping) {
      exchange.respond(
          Responses.error(410, Agent.STOPPING + ": stop the work and release the hold"));
    } else if (hold.isGranted()) {
      hold.renew(exchange);
    } else {
      exchange.respond(Responses.error(409, "hold '" + id + "' has not been granted yet"));
    }
  }

  /** Can be repeated, and can precede its acquire. */
  void release(Exchange exchange, String id, @Nullable Receipt receipt) {
    TimedHold hold = holds.get(Parameters.checkId(id));
    if (hold == null || !hold.isGranted()) {
      if (hold != null) {
        // This may be a retry that waits behind the grant of an earlier agent.
        var _ = hold.end(UNKNOWN);
        hold.answer(gone(id));
      }
      releaseEnded(exchange, id, receipt);
      return;
    }
    var confirmed = hold.end(RELEASED);
    var timer = loop.after(RELEASE_WAIT, () -> exchange.respond(released(true, UNCONFIRMED)));
    var _ =
        confirmed.whenCompleteAsync(
            (outcome, retriedUntilTheLeaseEnds) -> {
              timer.cancel();
              free(hold.leftToExpire());
              exchange.respond(released(true));
            },
            loop);
  }

  private void releaseEnded(Exchange exchange, String id, @Nullable Receipt receipt) {
    String reason = ended.getOrDefault(id, UNKNOWN);
    if (!reason.equals(UNKNOWN)) {
      free(leftToExpire.get(id));
      exchange.respond(released(reason.equals(RELEASED)));
      return;
    }
    remove(id, UNKNOWN);
    if (receipt == null) {
      exchange.respond(released(false, UNKNOWN));
      return;
    }
    var _ =
        clients
            .release(receipt)
            .whenCompleteAsync(
                (held, error) -> {
                  if (error == null) {
                    remove(id, held ? RELEASED : "it had ended before it was released");
                  }
                  exchange.respond(error == null ? released(held) : Responses.error(error));
                },
                loop);
  }

  /** A caller that releases has no deadline left to protect. After a failure, the grant expires. */
  private void free(@Nullable Receipt grant) {
    if (grant != null) {
      var _ = clients.release(grant);
    }
  }

  private static Answer released(boolean held) {
    return Responses.json(200, Map.of("released", held));
  }

  private static Answer released(boolean held, String warning) {
    return Responses.json(200, new TreeMap<>(Map.of("released", held, "warning", warning)));
  }

  private Answer gone(String id) {
    return Responses.error(
        410,
        "hold '"
            + id
            + "' cannot be used: "
            + ended.getOrDefault(id, UNKNOWN)
            + "; acquire again with a new id");
  }

  private void remove(String id, @Nullable String reason) {
    TimedHold hold = holds.remove(id);
    if (reason != null) {
      ended.put(id, reason);
      Receipt grant = hold == null ? null : hold.leftToExpire();
      if (grant != null) {
        leftToExpire.put(id, grant);
      }
      if (ended.size() > MAX_HOLDS) {
        String oldest = ended.keySet().iterator().next();
        ended.remove(oldest);
        leftToExpire.remove(oldest);
      }
    }
    onEnd.run();
  }

  boolean isEmpty() {
    return holds.isEmpty();
  }

  /** Rejects the waiters, and asks each holder to stop when it next renews. */
  void stop() {
    stopping = true;
    for (TimedHold hold : List.copyOf(holds.values())) {
      if (!hold.isGranted()) {
        hold.answer(Responses.error(503, Agent.STOPPING));
        var _ = hold.end(null);
      }
    }
  }
}
