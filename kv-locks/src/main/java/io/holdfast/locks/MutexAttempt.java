package io.holdfast.locks;

import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;

/**
 * One attempt to acquire a mutex; see "Acquiring" in {@code docs/lock-protocol.md}. Confined to the
 * session's mailbox.
 */
final class MutexAttempt extends Attempt implements TicketWatch.Waiter {
  /**
   * How often the attempt alternates between acquiring and queueing behind a holder before it
   * queues unconditionally.
   */
  private static final int MOST_TURNS = 2;

  private final LockKeys keys;
  private final boolean queueing;
  private final String ticketKey;
  private final MutexWrites writes;
  private final Patience patience;

  /** Whether the lease of the holder or of the preceding waiter has ended. */
  private boolean orphaned;

  private int turns;
  private long ticketRevision;

  MutexAttempt(Session session, Lease lease, MutexWish wish, AttemptEnding ending) {
    super(session, lease, wish.asker(), wish.value(), ending);
    this.keys = wish.keys();
    this.queueing = wish.queueing();
    this.ticketKey = keys.ticket(lease.ref(), record.attempt());
    this.writes = new MutexWrites(keys, record, ticketKey);
    this.patience =
        new Patience(
            session, keys, ticketKey, this::look, this::event, () -> requests.later(this::look));
  }

  @Override
  public HoldKeys keys() {
    return keys;
  }

  @Override
  void begin() {
    if (queueing && session.busy.contains(keys)) {
      queueBehind();
    } else {
      takeAtOnce();
    }
  }

  @Override
  void stopWaiting() {
    lease.tickets().remove(ticketKey);
    patience.end();
  }

  /** Returns the transaction that acquires the free lock, for inclusion in a multi-lock write. */
  Transaction takingAtOnce() {
    return writes.takeAtOnce();
  }

  private void takeAtOnce() {
    requests.commit(
        writes.takeAtOnce(),
        this::tookAtOnce,
        this::notTaken,
        this::takeAtOnce,
        this::takeAtOnceFailed);
  }

  private void tookAtOnce(Result.Committed committed) {
    session.busy.remove(keys);
    granted(committed.token(0), committed.firstRevision());
  }

  private void notTaken(Result.Refused why) {
    session.busy.add(keys);
    if (!queueing) {
      session.foreign.suspect(keys);
      busy();
    } else if (MutexWrites.wasHeld(why) && turns++ < MOST_TURNS) {
      queueBehind();
    } else {
      queue();
    }
  }

  private void takeAtOnceFailed(Throwable error) {
    if (!(error instanceof IndeterminateException)) {
      requests.again(error, this::takeAtOnce);
    } else if (queueing) {
      queue();
    } else {
      sealAndTell();
    }
  }

  /**
   * Queues only if the lock is held. The holder's release will find the ticket, so no read is
   * needed.
   */
  private void queueBehind() {
    lease.tickets().add(ticketKey, this);
    enqueue(
        keys.queue(),
        writes.queueBehind(),
        committed -> {
          ticketRevision = committed.firstRevision();
          waitFor(keys.lock(), ticketRevision);
        },
        why -> {
          if (MutexWrites.isQueued(why)) {
            queuedAt(why.actualRevision());
          } else {
            takeAtOnce();
          }
        },
        this::queue);
  }

  /** Queues regardless of the lock's state. */
  private void queue() {
    lease.tickets().add(ticketKey, this);
    // A refusal means that an earlier request was applied.
    enqueue(
        keys.queue(),
        writes.queue(),
        committed -> queuedAt(committed.firstRevision()),
        why -> queuedAt(why.actualRevision()),
        this::queue);
  }

  private void queuedAt(long revision) {
    ticketRevision = revision;
    look();
  }

  /** Waits behind {@code key}, the lock or a ticket, which was live at revision {@code seen}. */
  private void waitFor(String key, long seen) {
    joinLocalQueue(keys.queue(), ticketRevision, this::activate);
    ending.queued();
    if (!isParked()) {
      patience.waitFor(key, seen);
    }
  }

  private void activate(long servedAt) {
    if (requests.over()) {
      return;
    }
    if (servedAt > 0) {
      // The lock is held, so the situation is the same as just after queueing behind a holder.
      patience.waitFor(keys.lock(), servedAt);
    } else {
      patience.shorten();
      look();
    }
  }

  @Override
  public void resync() {
    if (!isParked()) {
      look();
    }
  }

  @Override
  public void look() {
    requests.goOn();
    if (requests.over()) {
      return;
    }
    long assumed = ticketRevision;
    session.ask(
        bucket -> bucket.rangesAsync(Line.ranges(keys.lock(), ticketKey, keys.queue(), assumed)),
        found -> decide(Line.of(found), assumed),
        error -> requests.again(error, this::look));
  }

  private void decide(Line line, long assumedRevision) {
    if (requests.over()) {
      return;
    }

    Entry lock = line.lock();
    Entry mine = line.mine();
    Entry before = line.before();
    if (lock != null && LockRecord.belongsTo(lock, record.attempt())) {
      if (mine == null) {
        granted(LockRecord.token(lock), lock.revision());
      } else {
        remove(mine);
      }
    } else if (mine == null) {
      vanished();
    } else if (mine.revision() != assumedRevision) {
      queuedAt(mine.revision());
    } else {
      if (lock != null) {
        session.foreign.check(keys, lock);
      } else if (before != null && isActive()) {
        // No release will hand a free lock over.
        patience.watchAtOnce();
      }
      if (before != null && LockRecord.isForeignTicket(before)) {
        remove(before);
      } else if (before != null) {
        waitFor(before.key(), line.revision());
      } else if (lock != null) {
        waitFor(keys.lock(), line.revision());
      } else {
        takeAsFirst();
      }
    }
  }

  /** Removes a blocking ticket, such as one written after a delayed request acquired the lock. */
  private void remove(Entry ticket) {
    requests.commit(
        MutexWrites.remove(ticket),
        committed -> look(),
        why -> look(),
        this::look,
        error -> requests.again(error, this::look));
  }

  private void takeAsFirst() {
    requests.commit(
        writes.takeAsFirst(ticketRevision),
        this::tookAsFirst,
        why -> look(),
        this::look,
        error -> requests.again(error, this::look));
  }

  private void tookAsFirst(Result.Committed committed) {
    if (orphaned) {
      session.events.takenOver();
    }
    granted(committed.token(0), committed.firstRevision());
  }

  /** Handles a change of the lock or of the preceding ticket. */
  private void event(Entry entry) {
    orphaned |= entry.isMarker() && entry.reason() == MarkerReason.LEASE_ENDED;
    if (entry.key().equals(keys.lock()) && !entry.isMarker()) {
      if (LockRecord.belongsTo(entry, record.attempt())) {
        granted(LockRecord.token(entry), entry.revision());
      } else {
        session.foreign.check(keys, entry);
      }
    } else if (entry.key().equals(keys.lock())) {
      takeAsFirst();
    } else if (LockRecord.grantBefore(entry) > 0) {
      // The predecessor was granted the lock, so this waiter is now first.
      patience.waitFor(keys.lock(), entry.revision());
    } else {
      look();
    }
  }
}
