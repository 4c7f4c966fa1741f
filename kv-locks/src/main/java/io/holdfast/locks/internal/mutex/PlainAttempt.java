package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Listing;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.Granted;
import io.holdfast.locks.internal.hold.HoldClock;
import io.holdfast.locks.internal.hold.HoldEntry;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.PlainRecord;
import io.holdfast.locks.internal.protocol.QueueSnapshot;
import io.holdfast.locks.internal.session.LeaseListener;
import io.holdfast.locks.internal.session.PlainQueue;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a mutex without transactions or owned keys; see "On a plain NATS server"
 * in {@code docs/contributing/lock-protocol.md}. Confined to the session's mailbox.
 */
final class PlainAttempt implements AcquireAttempt, LeaseListener, PlainQueue.Waiter {
  /** On average, the client queues after this many grants that bypassed the queue. */
  private static final int GRANTS_PER_TICKET = 8;

  private final Session session;
  private final MutexRequest request;
  private final LockKeys keys;
  private final AttemptListener listener;
  private final String ticketKey;
  private final ExpiryKeyWatcher watcher;
  private final Backoff backoff;

  private FairLimiter.@Nullable Permit slot;
  private @Nullable SessionLease ticket;
  private @Nullable SessionLease lock;

  /** The shared copy of the queue, while this waiter follows it. */
  private @Nullable PlainQueue copy;

  /** Whether a create request for the lock is in flight. */
  private boolean taking;

  /** The step to run if that request finds the lock held. */
  private Runnable next = () -> {};

  /** A created lock whose event the copy has yet to receive. */
  private @Nullable Taken unseen;

  private boolean over;
  private Scheduler.Cancellation pause = () -> {};

  PlainAttempt(Session session, MutexRequest request, AttemptListener listener) {
    this.session = session;
    this.request = request;
    this.keys = request.keys();
    this.listener = listener;
    this.ticketKey = keys.plainTicket(session.newId());
    this.watcher = new ExpiryKeyWatcher(session, this::event, this::refresh);
    this.backoff = session.backoff();
  }

  private record Taken(Session session, LockKeys keys, PlainRecord record, SessionLease lease)
      implements Granted {
    @Override
    public String id() {
      return record.id();
    }

    @Override
    public HoldEntry entry(FencingToken token, long revision, HoldClock holdClock) {
      return new PlainEntry(session, record, lease);
    }
  }

  @Override
  public void start() {
    if (!request.queueing()) {
      take();
      return;
    }
    FairLimiter waiters = session.windows.plainWaiters();
    slot = waiters.submit(keys.name(), permit -> begin());
    if (waiters.waiting(keys.name()) > 0) {
      listener.queued();
    }
  }

  private void begin() {
    if (over) {
      return;
    }
    if (session.recentlyBusy.contains(keys)) {
      queue();
    } else {
      take();
    }
  }

  private void take() {
    taking = true;
    next = () -> {};
    var record =
        new PlainRecord(
            keys.lock(),
            session.newId(request.requester().id()),
            request.value(),
            session.options,
            request.requester(),
            session.marksExpiry());
    record.replacing(copy == null ? 0 : copy.lockMarker());
    var lease = session.createLease(record);
    lock = lease;
    var taken = new Taken(session, keys, record, lease);
    lease.whenReady(() -> confirm(taken), listener::retrying, this::notTaken);
  }

  /** Finds the entry, because the token needs its bucket incarnation. The copy saves a read. */
  private void confirm(Taken taken) {
    if (copy == null || !taken.record().replacedMarker()) {
      readBack(taken);
    } else {
      unseen = taken;
      confirmIfSeen();
      if (unseen != null) {
        later(() -> readBack(taken));
      }
    }
  }

  private void confirmIfSeen() {
    Taken taken = unseen;
    if (taken != null && copy != null) {
      Optional<Entry> own = copy.lock().filter(taken.record()::replacedMarkerWith);
      if (own.isPresent()) {
        unseen = null;
        confirmed(taken, own);
      }
    }
  }

  private void readBack(Taken taken) {
    unseen = null;
    session.request(
        bucket -> bucket.getAsync(keys.lock()),
        found -> confirmed(taken, found.filter(taken.record()::wrote)),
        error -> {
          if (!over && taken.lease().validity().ended() == null && Session.isRetryable(error)) {
            listener.retrying(error);
            later(() -> readBack(taken));
          } else {
            failed(error);
          }
        });
  }

  private void confirmed(Taken taken, Optional<Entry> found) {
    if (over) {
      return;
    }
    if (found.isEmpty() || taken.lease().validity().ended() != null) {
      // A grant seen after the lease deadline is void (guarantee G29).
      gone();
      return;
    }
    if (!taken.lease().validity().held()) {
      // After a suspend, only a renewal can confirm the grant. held() has requested one.
      afterRenewal(taken.lease(), () -> confirmed(taken, found));
      return;
    }
    if (ticket == null && session.options.random().nextInt(GRANTS_PER_TICKET) == 0) {
      // Otherwise a client that reacquires immediately would starve the waiters.
      session.recentlyBusy.add(keys);
    }
    lock = null;
    end();
    listener.granted(taken, LockRecord.token(found.get()), found.get().revision());
  }

  /** Runs {@code step} at the next confirmation of the lock's lease, or restarts if that ends. */
  private void afterRenewal(SessionLease lease, Runnable step) {
    pause.cancel();
    lease.add(
        new LeaseListener() {
          @Override
          public void confirmed() {
            lease.remove(this);
            step.run();
          }

          @Override
          public void onLoss(LossReason reason) {
            gone();
          }
        });
  }

  private void notTaken(Throwable error) {
    taking = false;
    if (over) {
      return;
    }
    if (error instanceof AlreadyExistsException) {
      session.recentlyBusy.add(keys);
      queueOrFail();
    } else if (!Session.isRetryable(error)) {
      failed(error);
    } else if (ticket == null) {
      listener.retrying(error);
      later(this::take);
    } else {
      // The store was unreachable or the holder has just left, so keep the ticket.
      listener.retrying(error);
      refresh();
    }
  }

  private void queueOrFail() {
    if (!request.queueing()) {
      end();
      listener.busy();
    } else if (ticket == null) {
      queue();
    } else {
      listener.queued();
      next.run();
    }
  }

  private void queue() {
    var record =
        new PlainRecord(
            ticketKey,
            session.newId(request.requester().id()),
            Bytes.EMPTY,
            session.options,
            request.requester(),
            session.marksExpiry());
    var lease = session.createLease(record);
    ticket = lease;
    lease.whenReady(
        () -> {
          lease.add(this);
          follow();
        },
        listener::retrying,
        this::failed);
  }

  /** Decides from the shared copy of the queue. */
  private void follow() {
    if (taking) {
      next = this::follow;
    } else if (!over) {
      if (copy == null) {
        copy = PlainQueue.join(session, keys, this);
      }
      Listing<Entry> found = copy.listing();
      if (found == null || found.revision() < ready(ticket).ref().revision()) {
        watcher.follow(ticketKey, 0, true);
      } else {
        decide(found);
      }
    }
  }

  @Override
  public void onSynced() {
    follow();
  }

  @Override
  public void onEntry(Entry entry) {
    confirmIfSeen();
    if (!over) {
      watcher.offer(entry);
    }
  }

  @Override
  public void onClosed() {
    copy = null;
    refresh();
  }

  /** Decides from a new listing, which also shows keys that expired without a marker. */
  private void refresh() {
    if (copy != null) {
      PlainQueue outdated = copy;
      stopFollowing();
      outdated.close();
    }
    if (taking) {
      next = this::refresh;
    } else if (!over) {
      session.request(
          bucket -> bucket.entriesAsync(keys.lock(), keys.tickets()),
          found -> {
            // The listing may be older than the copy, whose events in between would be missed.
            stopFollowing();
            decide(found);
          },
          this::again);
    }
  }

  private void stopFollowing() {
    if (copy != null) {
      copy.leave(this);
      copy = null;
    }
  }

  private void decide(Listing<Entry> found) {
    if (over || taking) {
      return;
    }
    var line = QueueSnapshot.byPosition(found, keys, ticketKey);
    Entry before = line.before();
    if (line.lock() != null) {
      listener.sawHolder(line.lock());
    }
    if (line.mine() == null) {
      // The ticket was removed or is not visible yet; verifying its lease decides.
      ready(ticket).verify();
      later(this::refresh);
      return;
    }
    if (before != null || line.lock() != null) {
      listener.queued();
    }
    if (before != null) {
      await(before.key(), line.revision(), line.lock() == null);
      return;
    }
    await(keys.lock(), line.revision(), true);
    if (line.lock() == null) {
      if (found.items().size() == 1) {
        session.recentlyBusy.remove(keys);
      }
      take();
    }
  }

  private void await(String key, long revision, boolean urgent) {
    if (copy == null) {
      watcher.waitFor(key, revision, urgent);
    } else {
      watcher.follow(key, revision, urgent);
    }
  }

  /** Handles a change of the watched key. */
  private void event(Entry entry) {
    if (!entry.key().equals(keys.lock())) {
      if (entry.isMarker() || entry.key().equals(ticketKey)) {
        follow();
      }
    } else if (taking) {
      next = entry.isMarker() ? this::take : () -> {};
    } else if (entry.isMarker()) {
      take();
    }
  }

  private void again(Throwable error) {
    if (taking) {
      next = this::refresh;
    } else if (over) {
      return;
    } else if (Session.isRetryable(error)) {
      listener.retrying(error);
      later(this::refresh);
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

  /** Restarts the attempt because its ticket expired or was removed. */
  @Override
  public void onLoss(LossReason reason) {
    gone();
  }

  private void gone() {
    if (!over) {
      cancel();
      listener.restart();
    }
  }

  private void failed(Throwable error) {
    if (over) {
      return;
    }
    if (Session.isRetryable(error) || error instanceof NotFoundException) {
      listener.retrying(error);
      gone();
    } else {
      cancel();
      listener.failed(error);
    }
  }

  @Override
  public void cancel(Runnable sealed) {
    end();
    var removals = Stream.of(ticket, lock).filter(Objects::nonNull).map(SessionLease::close);
    var _ =
        CompletableFuture.allOf(removals.toArray(CompletableFuture<?>[]::new))
            .thenRunAsync(sealed, session::run);
  }

  private void end() {
    over = true;
    pause.cancel();
    watcher.end();
    stopFollowing();
    if (slot != null) {
      session.run(slot::release);
    }
    if (ticket != null) {
      ticket.remove(this);
      var _ = ticket.close();
    }
  }

  private static SessionLease ready(@Nullable SessionLease lease) {
    if (lease == null) {
      throw new IllegalStateException("not queued");
    }
    return lease;
  }
}
