package io.holdfast.locks.internal.mutex;

import static java.util.Comparator.comparingLong;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.WaitChain;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.RequesterId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Derives lock status and wait chains from a listing.
 *
 * @param found the entries and tickets of the locks, at one revision
 */
public record LockListing(Listing<Entry> found) {
  /** Returns the holder and waiters of one lock. */
  public LockStatus status(LockKeys keys) {
    Optional<LockStatus.Holder> holder = Optional.empty();
    var waiters = new ArrayList<LockStatus.Waiter>();
    for (var entry : inLine(keys)) {
      var record = LockRecord.of(entry);
      if (entry.key().equals(keys.lock())) {
        holder = Optional.of(LockRecord.holder(entry));
      } else if (record != null) {
        waiters.add(
            new LockStatus.Waiter(record.owner(), record.lease(), entry.created(), entry.value()));
      }
    }
    return new LockStatus(keys.name(), holder, waiters, found.revision());
  }

  private List<Entry> inLine(LockKeys keys) {
    return found.items().stream()
        .filter(entry -> entry.key().equals(keys.lock()) || entry.key().startsWith(keys.queue()))
        .sorted(comparingLong(LockRecord::grantRevision))
        .toList();
  }

  /** Follows each holder to the lock that it waits for. */
  public WaitChain chain(LockKeys asked) {
    var waitsFor = waitsFor();
    var links = new LinkedHashMap<String, LockStatus>();
    var next = Optional.of(asked);
    while (next.isPresent() && !links.containsKey(next.get().name())) {
      var link = next.get();
      links.put(link.name(), status(link));
      next = Optional.ofNullable(waitsFor.get(link.name())).map(LockKeys::of);
    }
    return new WaitChain(List.copyOf(links.values()), next.map(LockKeys::name));
  }

  /** Returns the newest ticket of each identifiable requester. */
  private Map<RequesterId, Entry> tickets() {
    var tickets = new HashMap<RequesterId, Entry>();
    for (var entry : found.items()) {
      if (LockKeys.isTicket(entry.key())) {
        requester(entry)
            .ifPresent(requester -> tickets.merge(requester, entry, LockListing::newer));
      }
    }
    return tickets;
  }

  private static Entry newer(Entry one, Entry other) {
    return isNewer(one, other) ? one : other;
  }

  private static boolean isNewer(Entry one, Entry other) {
    return LockRecord.grantRevision(one) > LockRecord.grantRevision(other);
  }

  private static Optional<RequesterId> requester(Entry entry) {
    return Optional.ofNullable(LockRecord.of(entry))
        .map(record -> RequesterId.of(record.attempt()))
        .filter(requester -> !requester.equals(RequesterId.UNKNOWN));
  }

  /**
   * Maps each held mutex to the one that its holder waits for. Tickets older than the grant are
   * ignored, because they may be left over from acquiring it.
   */
  private Map<String, String> waitsFor() {
    var tickets = tickets();
    var waitsFor = new HashMap<String, String>();
    for (Entry lock : found.items()) {
      if (LockKeys.isLock(lock.key()) && !LockRecord.isResting(lock)) {
        requester(lock)
            .map(tickets::get)
            .filter(ticket -> isNewer(ticket, lock))
            .ifPresent(
                ticket -> waitsFor.put(LockKeys.name(lock.key()), LockKeys.name(ticket.key())));
      }
    }
    return waitsFor;
  }
}
