package io.holdfast.console.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.mutex.LockListing;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.net.json.JsonBody;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The locks of a bucket with their holders, waiters and deadlocks. Elections are mutexes too. */
final class LockViews {
  private static final int MAX_DEADLOCKS = 10;
  private static final int MAX_CYCLE_SHOWN = 20;

  /** Holders first, then waiters in queue order. */
  private static final Comparator<LockEntry> QUEUE_ORDER =
      Comparator.comparing(LockEntry::waiting).thenComparingLong(each -> each.entry().revision());

  private record Id(String name, String kind) {}

  private record Position(LockEntry party, long place) {}

  private record Lock(LockEntry first, long holders, long waiters) {
    static Lock of(List<LockEntry> parties) {
      long waiters = parties.stream().filter(LockEntry::waiting).count();
      return new Lock(Collections.min(parties, QUEUE_ORDER), parties.size() - waiters, waiters);
    }
  }

  private LockViews() {}

  /** Lists the locks, contended ones first. */
  static Bytes all(Query query) throws InterruptedException {
    Listing<Entry> listing = query.entries(LockEntry.FILTERS);
    Map<Id, Lock> byId =
        listing.items().stream()
            .map(LockEntry::of)
            .collect(
                Collectors.groupingBy(
                    each -> new Id(each.name(), each.kind()),
                    Collectors.collectingAndThen(Collectors.toList(), Lock::of)));
    List<Lock> locks =
        byId.values().stream()
            .filter(
                lock ->
                    query.matches(lock.first().name())
                        || query.matches(LockRecord.label(lock.first().entry())))
            .sorted(
                Comparator.comparing((Lock lock) -> lock.waiters() == 0)
                    .thenComparing(lock -> lock.first().name())
                    .thenComparing(lock -> lock.first().kind()))
            .toList();
    List<List<String>> deadlocks = new LockListing(listing).deadlocks();
    return JsonBody.of(
        body -> {
          query.page(body, locks, LockViews::lock);
          body.number("deadlockCount", deadlocks.size())
              .objects(
                  "deadlocks",
                  deadlocks.stream().limit(MAX_DEADLOCKS).toList(),
                  (out, cycle) ->
                      out.number("length", cycle.size())
                          .objects(
                              "locks",
                              cycle.stream()
                                  .limit(MAX_CYCLE_SHOWN)
                                  .map(name -> byId.get(new Id(name, "mutex")))
                                  .toList(),
                              LockViews::lock));
        });
  }

  /** Lists the holders and waiters of one lock. */
  static Bytes one(Query query) throws InterruptedException {
    List<LockEntry> parties =
        query.entries(LockEntry.filters(LockKeys.token(query.parameter("name")))).items().stream()
            .map(LockEntry::of)
            .filter(each -> each.kind().equals(query.parameter("kind")))
            .sorted(QUEUE_ORDER)
            .toList();
    var found = new ArrayList<Position>();
    long place = 0;
    for (LockEntry party : parties) {
      place += party.waiting() ? 1 : 0;
      if (query.matches(LockRecord.label(party.entry()))) {
        found.add(new Position(party, place));
      }
    }
    return JsonBody.of(
        body ->
            query.page(
                body,
                found,
                (row, each) -> party(row.number("place", each.place()), each.party())));
  }

  private static void lock(JsonBody row, Lock lock) {
    row.text("name", lock.first().name())
        .text("kind", lock.first().kind())
        .number("holders", lock.holders())
        .number("waiters", lock.waiters());
    if (lock.holders() > 0) {
      row.object("holder", holder -> party(holder, lock.first()));
    }
  }

  private static void party(JsonBody out, LockEntry party) {
    LockStatus.Holder details = LockRecord.holder(party.entry());
    out.text("owner", details.owner())
        .text("host", details.host())
        .text("mode", party.mode())
        .number("since", details.since().toEpochMilli());
    if (!party.waiting()) {
      out.text("token", details.token().toString()).text("grip", details.grip().name());
    }
    ValuePreview.write(out, party.name(), details.value(), ValuePreview.SHORT);
  }
}
