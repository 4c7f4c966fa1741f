package io.holdfast.locks.internal.inspect;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.WaitChain;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Derives the API's lock status and wait chains from a listing.
 *
 * @param found the entries and tickets of the locks, at one revision
 */
public record LockListing(Listing<Entry> found) {
  /** Returns the holder and waiters of one mutex. */
  public LockStatus status(String name) {
    LockState mutex = new LockTable(found.items()).mutex(name);
    return status(mutex, mutex.holders().stream().findFirst());
  }

  private LockStatus status(LockState lock, Optional<LockEntry> holder) {
    var waiters = new ArrayList<LockStatus.Waiter>();
    for (LockEntry waiter : lock.waiters()) {
      LockRecord record = LockRecord.of(waiter.entry());
      if (record != null) {
        waiters.add(
            new LockStatus.Waiter(
                record.owner(), record.lease(), waiter.entry().created(), waiter.entry().value()));
      }
    }
    return new LockStatus(lock.name(), holder.map(LockEntry::details), waiters, found.revision());
  }

  /** Follows the holder of a mutex to the lock that it waits for, and so on. */
  public WaitChain chain(String name) {
    var table = new LockTable(found.items());
    var graph = new WaitGraph(table);
    WaitGraph.Chain chain = graph.chain(table.mutex(name));
    return new WaitChain(
        chain.links().stream().map(lock -> status(lock, graph.blockingHolder(lock))).toList(),
        Optional.ofNullable(chain.deadlock()).map(LockState::name));
  }
}
