package io.holdfast.locks;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Listing;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to get one mutex where each write changes one key and no key belongs to a lease: the
 * steps of {@code docs/lock-protocol.md} under "On a plain NATS server". Confined to the session's
 * mailbox.
 */
final class PlainAttempt implements Pursuit, LeaseListener {
  /** One of so many grants without a ticket makes this client queue the next time. */
  private static final int GRANTS_PER_TICKET = 8;

  private final Session session;
  private final MutexWish wish;
  private final LockKeys keys;
  private final AttemptEnding ending;
  private final String ticketKey;
  private final Vigil vigil;
  private final Backoff backoff;

  private FairLimiter.@Nullable Permit slot;
  private @Nullable Lease ticket;
  private @Nullable Lease lock;

  /** Whether a creation of the lock is under way. */
  private boolean taking;

  /** What to do once a creation that is under way turns out to be vain. */
  private Runnable next = () -> {};

  private boolean over;
  private Scheduler.Cancellation pause = () -> {};

  PlainAttempt(Session session, MutexWish wish, AttemptEnding ending) {
    this.session = session;
    this.wish = wish;
    this.keys = wish.keys();
    this.ending = ending;
    this.ticketKey = keys.plainTicket(session.newId());
    this.vigil = new Vigil(session, this::event, this::look);
    this.backoff = session.backoff();
  }

  private record Taken(Session session, LockKeys keys, PlainRecord record, Lease lease)
      implements Granted {
    @Override
    public String id() {
      return record.id();
    }

    @Override
    public HoldEntry entry(FencingToken token, long revision, HoldSpan span) {
      return new PlainEntry(session, record, lease);
    }
  }

  @Override
  public void start() {
    if (!wish.queueing()) {
      take();
      return;
    }
    FairLimiter waiters = session.windows.plainWaiters();
    slot = waiters.submit(keys.name(), permit -> begin());
    if (waiters.waiting(keys.name()) > 0) {
      ending.queued();
    }
  }

  private void begin() {
    if (over) {
      return;
    }
    if (session.busy.contains(keys)) {
      queue();
    } else {
      take();
    }
  }

  private void take() {
    taking = true;
    next = () -> {};
    var record =
        new PlainRecord(keys.lock(), session.newId(wish.asker()), wish.value(), session.options);
    var lease = session.lease(record);
    lock = lease;
    var taken = new Taken(session, keys, record, lease);
    lease.whenReady(() -> confirm(taken), ending::hindered, this::notTaken);
  }

  /** Reads the entry back, as only that tells in which life of the bucket it was written. */
  private void confirm(Taken taken) {
    session.ask(
        bucket -> bucket.getAsync(keys.lock()),
        found -> confirmed(taken, found.filter(taken.record()::wrote)),
        error -> {
          if (!over && taken.lease().term().ended() == null && Session.isPassing(error)) {
            ending.hindered(error);
            later(() -> confirm(taken));
          } else {
            failed(error);
          }
        });
  }

  private void confirmed(Taken taken, Optional<Entry> found) {
    if (over) {
      return;
    }
    if (found.isEmpty() || taken.lease().term().ended() != null) {
      // Learned of too late: it does not count (guarantee G29).
      gone();
      return;
    }
    if (ticket == null && session.options.random().nextInt(GRANTS_PER_TICKET) == 0) {
      // One that comes back as soon as it has released would pass those who wait for ever.
      session.busy.add(keys);
    }
    lock = null;
    end();
    ending.granted(taken, LockRecord.token(found.get()), found.get().revision());
  }

  private void notTaken(Throwable error) {
    taking = false;
    if (over) {
      return;
    }
    if (error instanceof AlreadyExistsException) {
      session.busy.add(keys);
      waitIfWanted();
    } else if (!Session.isPassing(error)) {
      failed(error);
    } else if (ticket == null) {
      ending.hindered(error);
      later(this::take);
    } else {
      // The store was silent, or whoever was in the way has just gone: the place is kept.
      ending.hindered(error);
      look();
    }
  }

  private void waitIfWanted() {
    if (!wish.queueing()) {
      end();
      ending.busy();
    } else if (ticket == null) {
      queue();
    } else {
      ending.queued();
      next.run();
    }
  }

  private void queue() {
    var record =
        new PlainRecord(ticketKey, session.newId(wish.asker()), Bytes.EMPTY, session.options);
    var lease = session.lease(record);
    ticket = lease;
    lease.whenReady(
        () -> {
          lease.add(this);
          look();
        },
        ending::hindered,
        this::failed);
  }

  private void look() {
    if (taking) {
      next = this::look;
    } else if (!over) {
      session.ask(
          bucket -> bucket.entriesAsync(keys.lock(), keys.tickets()), this::decide, this::again);
    }
  }

  private void decide(Listing<Entry> found) {
    if (over || taking) {
      return;
    }
    var line = Line.byPlace(found, keys, ticketKey);
    Entry before = line.before();
    if (line.mine() == null) {
      // Removed, or not seen yet: the ticket's lease tells.
      ready(ticket).verify();
      later(this::look);
      return;
    }
    if (before != null || line.lock() != null) {
      ending.queued();
    }
    if (before != null) {
      vigil.over(before.key(), line.revision());
      return;
    }
    vigil.over(keys.lock(), line.revision());
    if (line.lock() == null) {
      if (found.items().size() == 1) {
        session.busy.remove(keys);
      }
      take();
    }
  }

  /** The key that is waited for has changed. */
  private void event(Entry entry) {
    if (!entry.key().equals(keys.lock())) {
      if (entry.isMarker()) {
        look();
      }
    } else if (taking) {
      next = entry.isMarker() ? this::take : () -> {};
    } else if (entry.isMarker()) {
      take();
    }
  }

  private void again(Throwable error) {
    if (taking) {
      next = this::look;
    } else if (over) {
      return;
    } else if (Session.isPassing(error)) {
      ending.hindered(error);
      later(this::look);
    } else {
      failed(error);
    }
  }

  private void later(Runnable step) {
    pause.cancel();
    pause =
        session.after(
            backoff.next(),
            () -> {
              if (!over) {
                step.run();
              }
            });
  }

  /** The ticket has expired or was removed: its place is lost. */
  @Override
  public void lost(LossReason reason) {
    gone();
  }

  private void gone() {
    if (!over) {
      giveUp();
      ending.gone();
    }
  }

  private void failed(Throwable error) {
    if (over) {
      return;
    }
    if (Session.isPassing(error) || error instanceof NotFoundException) {
      ending.hindered(error);
      gone();
    } else {
      giveUp();
      ending.failed(error);
    }
  }

  @Override
  public void giveUp() {
    end();
    if (lock != null) {
      var unused = lock.close();
    }
  }

  private void end() {
    over = true;
    pause.cancel();
    vigil.end();
    if (slot != null) {
      session.run(slot::release);
    }
    if (ticket != null) {
      ticket.remove(this);
      var unused = ticket.close();
    }
  }

  private static Lease ready(@Nullable Lease lease) {
    if (lease == null) {
      throw new IllegalStateException("not queued");
    }
    return lease;
  }
}
