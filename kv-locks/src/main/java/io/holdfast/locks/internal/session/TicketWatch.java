package io.holdfast.locks.internal.session;

import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.time.Backoff;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Watches all mutex tickets of one lease, from the first ticket until the lease ends. A grant
 * therefore costs one event, regardless of the number of waiters and locks (guarantee G30).
 * Confined to the session's mailbox.
 */
public final class TicketWatch {
  /** An attempt that has a ticket. */
  public interface Waiter {
    /** Called when the lock was granted at {@code revision}. */
    void granted(FencingToken token, long revision);

    /** Called when the ticket was removed without a grant. */
    void refresh();

    /** Called when events may have been missed. */
    void resync();
  }

  private final Session session;
  private final LeaseRef lease;
  private final Map<String, Waiter> waiters = new HashMap<>();
  private Backoff backoff;
  private @Nullable LockWatch watch;
  private boolean missed;
  private boolean closed;

  TicketWatch(Session session, LeaseRef lease) {
    this.session = session;
    this.lease = lease;
    this.backoff = session.backoff();
  }

  /** Registers a waiter. Must be called before its ticket is written. */
  public void add(String ticket, Waiter waiter) {
    waiters.put(ticket, waiter);
    if (watch == null) {
      open();
    }
  }

  public void remove(String ticket) {
    waiters.remove(ticket);
  }

  void close() {
    closed = true;
    closeWatch();
  }

  private void open() {
    if (!closed) {
      // The watch sees this client's later writes, even those sent before it is confirmed.
      var own = WatchOptions.matching(LockKeys.ticketsOf(lease)).from(WatchOptions.Start.UPDATES);
      watch = LockWatch.open(session, own, this::event, this::opened, this::gap);
    }
  }

  private void opened() {
    backoff = session.backoff();
    if (missed) {
      missed = false;
      List.copyOf(waiters.values()).forEach(Waiter::resync);
    }
  }

  private void event(Entry entry) {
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

  private void gap() {
    closeWatch();
    missed = true;
    session.after(
        backoff.next(),
        () -> {
          if (watch == null) {
            open();
          }
        });
  }

  private void closeWatch() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
