package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.QueuedAttempt;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MutexWrites;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.KeyWatcher;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.List;

/**
 * One attempt to acquire a shared hold; see "Read-write locks and semaphores" in {@code
 * docs/contributing/lock-protocol.md}. Confined to the session's mailbox.
 */
final class SharedAttempt extends QueuedAttempt {
  private final SharedKeys keys;
  private final HoldKeys own;
  private final AdmissionRule admission;
  private final boolean queueing;
  private final String ticketKey;
  private final SharedWrites writes;
  private final KeyWatcher watcher;

  /** Whether a ticket write was sent, regardless of its outcome. */
  private boolean queued;

  private long ticketRevision;

  /** Whether a request to take the hold may have succeeded without a reply. */
  private boolean mayHold;

  /** Whether this is the first waiter, and one release is enough to admit it. */
  private boolean nextToEnter;

  SharedAttempt(
      Session session, SessionLease lease, SharedRequest request, AttemptListener ending) {
    super(session, lease, request.requester(), Bytes.EMPTY, ending);
    this.keys = request.keys();
    this.admission = request.admission();
    this.queueing = request.queueing();
    this.own = keys.of(record.attempt(), request.holders());
    this.ticketKey = own.ticket(lease.ref(), record.attempt());
    this.writes = new SharedWrites(keys, record, own.lock(), ticketKey);
    this.watcher =
        new KeyWatcher(
            session, this::event, this::refresh, () -> requests.retryLater(this::refresh));
  }

  @Override
  public HoldKeys keys() {
    return own;
  }

  @Override
  public void begin() {
    if (admission.isKnown()) {
      tryImmediate();
    } else {
      refresh();
    }
  }

  @Override
  public void stopWaiting() {
    watcher.end();
  }

  private void tryImmediate() {
    var take = writes.tryImmediate(admission);
    requests.commit(
        take, this::taken, why -> notTaken(take, why), this::begin, this::immediateFailed);
  }

  private void taken(Result.Committed committed) {
    granted(committed.token(0), committed.firstRevision());
  }

  private void notTaken(Transaction take, Result.Refused why) {
    if (SharedWrites.hasOtherSize(take, why)) {
      refresh();
    } else {
      queueOrFail();
    }
  }

  private void immediateFailed(Throwable error) {
    if (!(error instanceof IndeterminateException)) {
      requests.retryOrFail(error, this::begin);
    } else if (queueing) {
      mayHold = true;
      queue();
    } else {
      resolveOutcome();
    }
  }

  private void queueOrFail() {
    if (queueing) {
      queue();
    } else {
      session.foreign.suspect(keys.queue());
      busy();
    }
  }

  /** Retries until the outcome is known, so that the ticket key always has an entry or marker. */
  private void queue() {
    queued = true;
    // A refusal means that an earlier request was applied.
    enqueue(
        keys.queue(),
        writes.queue(admission),
        committed -> ticketWritten(committed.firstRevision()),
        why -> queuedAt(why.actualRevision()),
        this::queue);
  }

  private void ticketWritten(long revision) {
    ticketRevision = revision;
    if (mayHold || !park()) {
      refresh();
    }
  }

  private void queuedAt(long revision) {
    ticketRevision = revision;
    refresh();
  }

  /** Waits without requests if an older waiter of this lease is queued, and returns whether so. */
  private boolean park() {
    joinLocalQueue(keys.line(), ticketRevision, servedAt -> refresh());
    if (isParked()) {
      listener.queued();
    }
    return isParked();
  }

  private void refresh() {
    requests.cancelRetry();
    if (requests.over()) {
      return;
    }
    long assumed = ticketRevision;
    session.request(
        bucket ->
            bucket.rangesAsync(
                SharedQueueSnapshot.ranges(keys, own.lock(), ticketKey, assumed, admission)),
        found -> decide(SharedQueueSnapshot.of(found), assumed),
        error -> requests.retryOrFail(error, this::refresh));
  }

  private void decide(SharedQueueSnapshot line, long assumedRevision) {
    if (requests.over()) {
      return;
    }
    Entry held = line.own().lock();
    Entry mine = line.own().mine();
    if (held != null && mine != null) {
      remove(mine);
    } else if (held != null) {
      granted(LockRecord.token(held), held.revision());
    } else if (queued && mine == null) {
      onTicketMissing();
    } else if (mine != null && mine.revision() != assumedRevision) {
      queuedAt(mine.revision());
    } else {
      proceed(line);
    }
  }

  private void proceed(SharedQueueSnapshot line) {
    Transaction missing;
    try {
      missing = admission.update(line);
    } catch (HoldfastException otherSize) {
      failed(otherSize);
      return;
    }
    if (missing != null) {
      write(missing);
    } else if (line.own().mine() != null) {
      waitIn(line);
    } else if (line.own().before() == null && admission.admits(line.blockers())) {
      tryImmediate();
    } else {
      queueOrFail();
    }
  }

  private void waitIn(SharedQueueSnapshot line) {
    Entry previous = line.own().before();
    Entry blocker = line.blocker();
    nextToEnter = previous == null && admission.admits(line.blockers() - 1);
    if (previous != null && LockRecord.isForeignTicket(previous)) {
      remove(previous);
    } else if (previous != null) {
      waitFor(List.of(previous.key()), line);
    } else if (admission.admits(line.blockers())) {
      acquireAsHead();
    } else if (blocker == null) {
      // The size entry was overwritten with zero.
      waitFor(List.of(keys.size()), line);
    } else if (blocker.key().startsWith(keys.queue()) && LockRecord.isForeignTicket(blocker)) {
      remove(blocker);
    } else {
      waitFor(admission.toWatch(blocker), line);
    }
  }

  private void waitFor(List<String> filters, SharedQueueSnapshot line) {
    if (!park()) {
      listener.queued();
      watcher.waitFor(filters, line.own().revision());
    }
  }

  /** Handles a change of a key that blocks this attempt. */
  private void event(Entry entry) {
    if (nextToEnter && entry.isMarker() && entry.key().startsWith(keys.held())) {
      acquireAsHead();
    } else {
      watcher.end();
      refresh();
    }
  }

  private void acquireAsHead() {
    watcher.end();
    requests.commit(
        writes.acquireAsHead(ticketRevision, admission),
        this::taken,
        why -> refresh(),
        this::refresh,
        error -> requests.retryOrFail(error, this::refresh));
  }

  /** Removes a blocking ticket, such as one written after a delayed request was admitted. */
  private void remove(Entry ticket) {
    write(MutexWrites.remove(ticket));
  }

  /** Commits a prerequisite and then rereads the queue, whatever the outcome. */
  private void write(Transaction needed) {
    requests.commit(
        needed,
        committed -> refresh(),
        why -> refresh(),
        this::refresh,
        error -> requests.retryOrFail(error, this::refresh));
  }
}
