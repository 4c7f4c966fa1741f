package io.holdfast.locks.internal.session;

import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.ReopeningWatch;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Watches all mutex tickets of one lease, from the first ticket until the lease ends. A grant
 * therefore costs one event, regardless of the number of waiters and locks (guarantee G30).
 * Confined to the session's mailbox.
 */
public final class TicketWatch implements ReopeningWatch.Listener {
  /** An attempt that has a ticket. */
  public interface Waiter {
    /** Called when the lock was granted at {@code revision}. */
    void granted(FencingToken token, long revision);

    /** Called when the ticket was removed without a grant. */
    void refresh();

    /** Called when events may have been missed. */
    void resync();
  }

  private final Map<String, Waiter> waiters = new HashMap<>();
  private final ReopeningWatch watch;
  private boolean hasGap;
  private boolean closed;

  TicketWatch(Session session, LeaseRef lease) {
    var own = WatchOptions.matching(LockKeys.ticketsOf(lease)).from(WatchOptions.Start.UPDATES);
    this.watch = session.watch("Cannot watch the tickets of " + lease.key(), own, this);
  }

  /** Registers a waiter. Must be called before its ticket is written. */
  public void add(String ticket, Waiter waiter) {
    waiters.put(ticket, waiter);
    if (!closed) {
      watch.start();
    }
  }

  public void remove(String ticket) {
    waiters.remove(ticket);
  }

  void close() {
    closed = true;
    watch.stop();
  }

  @Override
  public void onSynced(long revision) {
    if (hasGap) {
      hasGap = false;
      List.copyOf(waiters.values()).forEach(Waiter::resync);
    }
  }

  @Override
  public void onEntry(Entry entry) {
    var waiter = waiters.get(entry.key());
    if (waiter == null || !entry.isMarker()) {
      return;
    }
    long grant = LockRecord.grantBefore(entry);
    if (grant > 0) {
      waiter.granted(new FencingToken(entry.bucket().incarnation(), grant), grant);
    } else {
      waiter.refresh();
    }
  }

  @Override
  public void onGap(boolean historyLost) {
    hasGap = true;
  }
}
