package io.holdfast.console.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.inspect.LockEntry;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import io.holdfast.locks.internal.inspect.WaitGraph;
import io.holdfast.locks.internal.protocol.HolderText;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.ScheduleLabel;
import io.holdfast.net.internal.json.JsonBody;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The locks of a bucket with their holders, waiters and deadlocks. Elections are mutexes too. */
final class LockViews {
  private static final int MAX_DEADLOCKS = 10;
  private static final int MAX_CYCLE_SHOWN = 20;

  /** A holder has place 0. */
  private record Position(LockEntry party, int permits, long place) {}

  private LockViews() {}

  /** Lists the locks, contended ones first. */
  static Bytes all(Query query) throws InterruptedException {
    var table = new LockTable(query.entries(LockTable.FILTERS).items());
    List<LockState> locks =
        table.locks().stream()
            .filter(lock -> query.matches(lock.name()) || matches(query, first(lock)))
            .sorted(Comparator.comparing(lock -> lock.waiters().isEmpty()))
            .toList();
    List<List<WaitGraph.Edge>> deadlocks = new WaitGraph(table).deadlocks();
    return JsonBody.of(body -> {
      query.page(body, locks, (row, lock) -> lock(row, lock, first(lock)));
      body.number("deadlockCount", deadlocks.size())
          .objects(
              "deadlocks",
              deadlocks.stream().limit(MAX_DEADLOCKS).toList(),
              (out, cycle) ->
                  out.number("length", cycle.size())
                      .objects(
                          "locks",
                          cycle.stream().limit(MAX_CYCLE_SHOWN).toList(),
                          (row, edge) -> lock(row, edge.lock(), edge.holder())));
    });
  }

  /** Lists the holders and waiters of one lock. */
  static Bytes one(Query query) throws InterruptedException {
    String name = query.parameter("name");
    var found = new ArrayList<Position>();
    for (LockState lock : new LockTable(query.entries(LockTable.filters(name)).items()).locks()) {
      if (lock.kind().label().equals(query.parameter("kind"))) {
        holds(lock).forEach((holder, permits) -> found.add(new Position(holder, permits, 0)));
        for (int i = 0; i < lock.waiters().size(); i++) {
          found.add(new Position(lock.waiters().get(i), 0, i + 1L));
        }
      }
    }
    found.removeIf(each -> !matches(query, each.party()));
    return JsonBody.of(body ->
        query.page(
            body,
            found,
            (row, each) ->
                party(row.number("place", each.place()), name, each.party(), each.permits())));
  }

  /** Returns the permits of each hold. Each permit is an entry, and the first has the token. */
  private static Map<LockEntry, Integer> holds(LockState lock) {
    var first = new HashMap<Object, LockEntry>();
    var permits = new LinkedHashMap<LockEntry, Integer>();
    for (LockEntry holder : lock.holders()) {
      LockRecord record =
          lock.kind() == LockState.Kind.SEMAPHORE ? LockRecord.of(holder.entry()) : null;
      Object hold = record == null ? holder : List.of(record.lease(), record.attempt());
      permits.merge(first.computeIfAbsent(hold, key -> holder), 1, Integer::sum);
    }
    return permits;
  }

  private static boolean matches(Query query, LockEntry party) {
    return query.matches(HolderText.who(party.details()));
  }

  private static LockEntry first(LockState lock) {
    return (lock.holders().isEmpty() ? lock.waiters() : lock.holders()).get(0);
  }

  private static void lock(JsonBody row, LockState lock, LockEntry shown) {
    Map<LockEntry, Integer> holds = holds(lock);
    row.text("name", lock.name())
        .text("kind", lock.kind().label())
        .number("holders", holds.size())
        .number("waiters", lock.waiters().size());
    if (!lock.holders().isEmpty()) {
      row.object(
          "holder", holder -> party(holder, lock.name(), shown, holds.getOrDefault(shown, 1)));
    }
  }

  /** Writes a holder, or a waiter if it has no permits. */
  private static void party(JsonBody out, String lock, LockEntry party, int permits) {
    LockStatus.Holder details = party.details();
    out.text("owner", details.owner())
        .text("host", details.host())
        .text("application", details.application())
        .text("thread", details.thread())
        .text("trace", details.trace())
        .text("mode", party.mode())
        .number("since", details.since().toEpochMilli());
    if (permits > 0) {
      out.number("permits", permits)
          .text("token", details.token().toString())
          .text("grip", details.grip().name());
    }
    ValuePreview.write(out, lock, ScheduleLabel.hide(details.value()), ValuePreview.SHORT);
  }
}
