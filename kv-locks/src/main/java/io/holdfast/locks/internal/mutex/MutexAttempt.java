package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.QueuedAttempt;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MutexWrites;
import io.holdfast.locks.internal.protocol.QueueSnapshot;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import io.holdfast.locks.internal.session.TicketWatch;

/**
 * One attempt to acquire a mutex. The mutex is a key in the store, and each waiter has a key in its
 * queue, a <em>ticket</em>. The attempt takes these steps:
 *
 * <ol>
 *   <li>{@link #tryImmediate} takes the lock if it is free and nobody waits. An attempt that may
 *       queue skips this step if the lock was recently busy.
 *   <li>Otherwise, {@link #queueIfHeld} or {@link #queueUnconditionally} writes a ticket.
 *   <li>{@link #waitFor} watches the preceding ticket, or the lock. If an older waiter of this
 *       client watches already, the attempt is <em>parked</em> until {@link #activate}.
 *   <li>The holder's release hands the lock over, or {@link #acquireAsHead} takes the free lock.
 * </ol>
 *
 * <p>Whenever the situation is unknown, {@link #refresh} reads it, and {@link #decide} chooses the
 * step. Confined to the session's mailbox. See also "Acquiring" in {@code
 * docs/contributing/lock-protocol.md}.
 */
final class MutexAttempt extends QueuedAttempt implements TicketWatch.Waiter {
  /**
   * How often the attempt alternates between acquiring and queueing behind a holder before it
   * queues unconditionally.
   */
  private static final int MAX_TURNS = 2;

  private final LockKeys keys;
  private final boolean mayQueue;
  private final String ticketKey;
  private final MutexWrites writes;
  private final DeferredKeyWatcher watcher;

  /** Whether the lease of the holder or of the preceding waiter has ended. */
  private boolean orphaned;

  private int turns;

  /** The revision of the ticket, which is its position in the queue, or 0. */
  private long ticketRevision;

  MutexAttempt(Session session, SessionLease lease, MutexRequest request, AttemptListener ending) {
    super(session, lease, request.requester(), request.value(), ending);
    this.keys = request.keys();
    this.mayQueue = request.queueing();
    this.ticketKey = keys.ticket(lease.ref(), record.attempt());
    this.writes = new MutexWrites(keys, record, ticketKey);
    this.watcher =
        new DeferredKeyWatcher(
            session,
            keys,
            ticketKey,
            this::sawHolder,
            this::refresh,
            this::onChange,
            () -> requests.retryLater(this::refresh));
  }

  @Override
  public HoldKeys keys() {
    return keys;
  }

  @Override
  public void begin() {
    if (mayQueue && session.recentlyBusy.contains(keys)) {
      queueIfHeld();
    } else {
      tryImmediate();
    }
  }

  @Override
  public void stopWaiting() {
    lease.ticketWatch().remove(ticketKey);
    watcher.end();
  }

  /** Returns whether the lock is free, or was granted since this attempt has queued. */
  @Override
  protected boolean hasMoved(RangeResult lock) {
    return lock.first()
        .map(holder -> ticketRevision > 0 && LockRecord.grantRevision(holder) > ticketRevision)
        .orElse(true);
  }

  /** Returns the transaction that acquires the free lock, for inclusion in a multi-lock write. */
  Transaction immediateTransaction() {
    return writes.tryImmediate();
  }

  private void tryImmediate() {
    requests.commit(
        writes.tryImmediate(),
        this::acquiredImmediately,
        this::notTaken,
        this::tryImmediate,
        this::immediateFailed);
  }

  private void acquiredImmediately(Result.Committed committed) {
    session.recentlyBusy.remove(keys);
    granted(committed.token(0), committed.firstRevision());
  }

  private void notTaken(Result.Refused why) {
    session.recentlyBusy.add(keys);
    if (!mayQueue) {
      session.foreign.suspect(keys);
      busy(); // Ends the attempt without the lock.
    } else if (MutexWrites.wasHeld(why) && turns++ < MAX_TURNS) {
      queueIfHeld();
    } else {
      queueUnconditionally();
    }
  }

  /** If the write may have been applied, a later read shows whether this attempt holds the lock. */
  private void immediateFailed(Throwable error) {
    if (!(error instanceof IndeterminateException)) {
      requests.retryOrFail(error, this::tryImmediate);
    } else if (mayQueue) {
      queueUnconditionally();
    } else {
      resolveOutcome();
    }
  }

  /**
   * Queues only if the lock is held. The holder's release will find the ticket, so no read is
   * needed.
   */
  private void queueIfHeld() {
    lease.ticketWatch().add(ticketKey, this);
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
            tryImmediate();
          }
        },
        this::queueUnconditionally);
  }

  /** Queues regardless of the lock's state. */
  private void queueUnconditionally() {
    lease.ticketWatch().add(ticketKey, this);
    // A refusal means that an earlier request was applied.
    enqueue(
        keys.queue(),
        writes.queue(),
        committed -> queuedAt(committed.firstRevision()),
        why -> queuedAt(why.actualRevision()),
        this::queueUnconditionally);
  }

  private void queuedAt(long revision) {
    ticketRevision = revision;
    refresh();
  }

  /** Waits behind {@code key}, the lock or a ticket, which was live at revision {@code seen}. */
  private void waitFor(String key, long seen) {
    joinLocalQueue(keys.queue(), ticketRevision, this::activate);
    listener.queued();
    if (!isParked()) {
      watcher.waitFor(key, seen);
    }
  }

  /** {@code servedRevision} is where the older waiter got the lock, or 0 if it gave up. */
  private void activate(long servedRevision) {
    if (requests.over()) {
      return;
    }
    if (servedRevision > 0) {
      // The lock is held, so the situation is the same as just after queueing behind a holder.
      watcher.waitFor(keys.lock(), servedRevision);
    } else {
      watcher.shortenDelay();
      refresh();
    }
  }

  @Override
  public void resync() {
    if (!isParked()) {
      refresh();
    }
  }

  @Override
  public void refresh() {
    requests.cancelRetry();
    if (requests.over()) {
      return;
    }
    long assumed = ticketRevision;
    session.request(
        bucket ->
            bucket.rangesAsync(QueueSnapshot.ranges(keys.lock(), ticketKey, keys.queue(), assumed)),
        found -> decide(QueueSnapshot.of(found), assumed),
        error -> requests.retryOrFail(error, this::refresh));
  }

  /** The read found the predecessor of a ticket at {@code assumedRevision}. */
  private void decide(QueueSnapshot queue, long assumedRevision) {
    if (requests.over()) {
      return;
    }

    Entry lock = queue.lock();
    Entry mine = queue.mine();
    Entry predecessor = queue.before();
    if (lock != null && LockRecord.belongsTo(lock, record.attempt())) {
      if (mine == null) {
        granted(LockRecord.token(lock), lock.revision());
      } else {
        // A leftover ticket would block the queue. The next refresh reports the grant.
        remove(mine);
      }
    } else if (mine == null) {
      onTicketMissing();
    } else if (mine.revision() != assumedRevision) {
      queuedAt(mine.revision());
    } else {
      if (lock != null) {
        sawHolder(lock);
        session.foreign.check(keys, lock);
      } else if (predecessor != null && isActive()) {
        // No release will hand a free lock over.
        watcher.watchAtOnce();
      }
      if (predecessor != null && LockRecord.isForeignTicket(predecessor)) {
        remove(predecessor);
      } else if (predecessor != null) {
        waitFor(predecessor.key(), queue.revision());
      } else if (lock != null) {
        waitFor(keys.lock(), queue.revision());
      } else {
        acquireAsHead();
      }
    }
  }

  /** Removes a blocking ticket, such as one written after a delayed request acquired the lock. */
  private void remove(Entry ticket) {
    requests.commit(
        MutexWrites.remove(ticket),
        committed -> refresh(),
        why -> refresh(),
        this::refresh,
        error -> requests.retryOrFail(error, this::refresh));
  }

  private void acquireAsHead() {
    requests.commit(
        writes.acquireAsHead(ticketRevision),
        this::acquiredAsHead,
        why -> refresh(),
        this::refresh,
        error -> requests.retryOrFail(error, this::refresh));
  }

  private void acquiredAsHead(Result.Committed committed) {
    if (orphaned) {
      session.events.takenOver();
    }
    granted(committed.token(0), committed.firstRevision());
  }

  /** Handles a change of the lock or of the preceding ticket. */
  private void onChange(Entry entry) {
    orphaned |= entry.isMarker() && entry.reason() == MarkerReason.LEASE_ENDED;
    if (entry.key().equals(keys.lock()) && !entry.isMarker()) {
      if (LockRecord.belongsTo(entry, record.attempt())) {
        granted(LockRecord.token(entry), entry.revision());
      } else {
        session.foreign.check(keys, entry);
      }
    } else if (entry.key().equals(keys.lock())) {
      acquireAsHead();
    } else if (LockRecord.grantBefore(entry) > 0) {
      // The predecessor was granted the lock, so this waiter is now first.
      watcher.waitFor(keys.lock(), entry.revision());
    } else {
      refresh();
    }
  }
}
