package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.locks.internal.flow.LocalQueues;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.QueuedAttempt;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MutexWrites;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.KeyWatcher;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.ArrayList;
import java.util.List;

/**
 * One attempt to acquire a shared hold; see "Read-write locks and semaphores" in {@code
 * docs/contributing/lock-protocol.md}. Confined to the session's mailbox.
 */
final class SharedAttempt extends QueuedAttempt implements LocalQueues.Waiter {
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

  /** The number of requests to take the hold that were sent and not refused. */
  private int takes;

  /** Whether this is the first waiter, and one release is enough to admit it. */
  private boolean nextToEnter;

  /** Whether this is a reader, which need not wait for the readers before it. */
  private final boolean reader;

  /** For a reader: no writer's ticket is older than this revision. */
  private long noWriterBefore;

  /** Whether a {@link ReaderGroup} is taking the hold. */
  private boolean inGroup;

  SharedAttempt(
      Session session, SessionLease lease, SharedRequest request, AttemptListener ending) {
    super(session, lease, request.requester(), Bytes.EMPTY, ending);
    this.keys = request.keys();
    this.admission = request.admission();
    this.queueing = request.queueing();
    this.reader = request.holders().equals(keys.readers());
    this.own = keys.of(record.attempt(), request.holders(), admission.permits());
    this.ticketKey = own.ticket(lease.ref(), record.attempt());
    this.writes = new SharedWrites(keys, record, own, ticketKey);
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
    if (!admission.isKnown()) {
      refresh();
    } else if (queueing && listener.isShared() && hasWaiterAhead()) {
      // A caller's own ticket must not skip a step, or it could overtake an earlier caller's.
      queue();
    } else {
      tryImmediate();
    }
  }

  /** The store would refuse an immediate acquire, and a refusal also costs a log entry. */
  private boolean hasWaiterAhead() {
    return lease.queues().newest(keys.line()) instanceof SharedAttempt other
        && !other.requests.over();
  }

  @Override
  public void stopWaiting() {
    watcher.end();
  }

  @Override
  protected boolean mayHold() {
    return takes > 0;
  }

  @Override
  protected KeyRange holders() {
    return KeyRange.newest(keys.held(), 1);
  }

  @Override
  protected boolean hasMoved(RangeResult holders) {
    if (!queued) {
      return false;
    }
    // Other readers leave room for a reader, but not for the writer that it waits behind.
    boolean room = reader ? holders.count() == 0 : admission.admits(holders.count());
    long newest = holders.first().map(Entry::revision).orElse(0L);
    return room || (ticketRevision > 0 && newest > ticketRevision);
  }

  @Override
  public void activate(long servedRevision) {
    refresh();
  }

  private void tryImmediate() {
    var take = writes.tryImmediate(admission);
    takes++;
    requests.commit(
        take, this::taken, why -> notTaken(take, why), this::begin, this::immediateFailed);
  }

  private void taken(Result.Committed committed) {
    granted(committed.token(0), committed.firstRevision());
  }

  private void notTaken(Transaction take, Result.Refused why) {
    takes--;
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
    joinLocalQueue(keys.line(), ticketRevision, this);
    if (isParked()) {
      listener.queued();
    }
    return isParked();
  }

  private boolean mayProceed() {
    return !requests.over() && !inGroup;
  }

  private void refresh() {
    requests.cancelRetry();
    if (!mayProceed()) {
      return;
    }
    long assumed = ticketRevision;
    var ranges =
        SharedQueueSnapshot.ranges(keys, own.lock(), ticketKey, assumed, admission, reader);
    session.request(
        bucket -> bucket.rangesAsync(ranges),
        found -> decide(SharedQueueSnapshot.of(found, reader), assumed),
        error -> requests.retryOrFail(error, this::refresh));
  }

  private void decide(SharedQueueSnapshot line, long assumedRevision) {
    if (!mayProceed()) {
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
    Entry ahead = line.ahead();
    nextToEnter = ahead == null && admission.admits(line.blockers() - 1);
    noWriterBefore = line.noWriterBefore();
    if (blocker != null && blocker.key().startsWith(keys.held())) {
      sawHolder(blocker);
    }
    if (previous != null && LockRecord.isForeignTicket(previous)) {
      remove(previous);
    } else if (ahead != null && LockRecord.isForeignTicket(ahead)) {
      remove(ahead);
    } else if (ahead != null) {
      waitFor(List.of(ahead.key()), line);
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
    if (nextToEnter && mayProceed() && entry.isMarker() && entry.key().startsWith(keys.held())) {
      acquireAsHead();
    } else {
      watcher.end();
      refresh();
    }
  }

  private void acquireAsHead() {
    watcher.end();
    if (reader) {
      admitReaders();
      return;
    }
    takes++;
    requests.commit(
        writes.acquireAsHead(ticketRevision, admission),
        this::taken,
        why -> {
          takes--;
          refresh();
        },
        this::refresh,
        error -> requests.retryOrFail(error, this::refresh));
  }

  /** Acquires for this reader and for the client's other readers that no writer precedes. */
  private void admitReaders() {
    var readers = new ArrayList<SharedAttempt>();
    readers.add(this);
    for (var waiter : lease.queues().before(keys.line(), noWriterBefore, ReaderGroup.MAX_READERS)) {
      if (waiter instanceof SharedAttempt other && other != this && other.mayJoin(admission)) {
        readers.add(other);
      }
    }
    ReaderGroup.admit(readers, admission);
  }

  private boolean mayJoin(AdmissionRule rule) {
    return reader && admission.equals(rule) && mayProceed();
  }

  /** Returns this reader's part of a group's write, and waits for the outcome. */
  Transaction joinGroup() {
    inGroup = true;
    takes++;
    watcher.end();
    return writes.acquireAsReader();
  }

  /** Continues after the group's write was refused. A parked reader stays parked. */
  void groupRefused() {
    inGroup = false;
    takes--;
    if (!isParked()) {
      refresh();
    }
  }

  /** Continues after an error. Even a parked reader must read, because it may hold the lock. */
  void groupFailed(Throwable error) {
    inGroup = false;
    requests.retryOrFail(error, this::refresh);
  }

  /** Continues after the store rejected the lease as the owner of the group's holds. */
  void groupDisowned() {
    inGroup = false;
    takes--;
    requests.retryLater(this::refresh);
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
