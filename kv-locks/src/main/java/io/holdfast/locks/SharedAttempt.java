package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import java.util.List;

/**
 * One attempt to acquire a shared hold; see "Read-write locks and semaphores" in {@code
 * docs/lock-protocol.md}. Confined to the session's mailbox.
 */
final class SharedAttempt extends Attempt {
  private final SharedKeys keys;
  private final HoldKeys own;
  private final Room room;
  private final boolean queueing;
  private final String ticketKey;
  private final SharedWrites writes;
  private final Lookout lookout;

  /** Whether a ticket write was sent, regardless of its outcome. */
  private boolean queued;

  private long ticketRevision;

  /** Whether a request to take the hold may have succeeded without a reply. */
  private boolean mayHold;

  /** Whether this is the first waiter, and one release is enough to admit it. */
  private boolean nextToEnter;

  SharedAttempt(Session session, Lease lease, SharedWish wish, AttemptEnding ending) {
    super(session, lease, wish.asker(), Bytes.EMPTY, ending);
    this.keys = wish.keys();
    this.room = wish.room();
    this.queueing = wish.queueing();
    this.own = keys.of(record.attempt(), wish.holders());
    this.ticketKey = own.ticket(lease.ref(), record.attempt());
    this.writes = new SharedWrites(keys, record, own.lock(), ticketKey);
    this.lookout = new Lookout(session, this::event, this::look, () -> requests.later(this::look));
  }

  @Override
  public HoldKeys keys() {
    return own;
  }

  @Override
  void begin() {
    if (room.isKnown()) {
      takeAtOnce();
    } else {
      look();
    }
  }

  @Override
  void stopWaiting() {
    lookout.end();
  }

  private void takeAtOnce() {
    var take = writes.takeAtOnce(room);
    requests.commit(
        take, this::taken, why -> notTaken(take, why), this::begin, this::takeAtOnceFailed);
  }

  private void taken(Result.Committed committed) {
    granted(committed.token(0), committed.firstRevision());
  }

  private void notTaken(Transaction take, Result.Refused why) {
    if (SharedWrites.hasOtherSize(take, why)) {
      look();
    } else {
      queueIfWanted();
    }
  }

  private void takeAtOnceFailed(Throwable error) {
    if (!(error instanceof IndeterminateException)) {
      requests.again(error, this::begin);
    } else if (queueing) {
      mayHold = true;
      queue();
    } else {
      sealAndTell();
    }
  }

  private void queueIfWanted() {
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
        writes.queue(room),
        committed -> ticketWritten(committed.firstRevision()),
        why -> queuedAt(why.actualRevision()),
        this::queue);
  }

  private void ticketWritten(long revision) {
    ticketRevision = revision;
    if (mayHold || !park()) {
      look();
    }
  }

  private void queuedAt(long revision) {
    ticketRevision = revision;
    look();
  }

  /** Waits without requests if an older waiter of this lease is queued, and returns whether so. */
  private boolean park() {
    joinLocalQueue(keys.line(), ticketRevision, servedAt -> look());
    if (isParked()) {
      ending.queued();
    }
    return isParked();
  }

  private void look() {
    requests.goOn();
    if (requests.over()) {
      return;
    }
    long assumed = ticketRevision;
    session.ask(
        bucket -> bucket.rangesAsync(SharedLine.ranges(keys, own.lock(), ticketKey, assumed, room)),
        found -> decide(SharedLine.of(found), assumed),
        error -> requests.again(error, this::look));
  }

  private void decide(SharedLine line, long assumedRevision) {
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
      vanished();
    } else if (mine != null && mine.revision() != assumedRevision) {
      queuedAt(mine.revision());
    } else {
      goOnWith(line);
    }
  }

  private void goOnWith(SharedLine line) {
    Transaction missing;
    try {
      missing = room.learn(line);
    } catch (HoldfastException otherSize) {
      failed(otherSize);
      return;
    }
    if (missing != null) {
      write(missing);
    } else if (line.own().mine() != null) {
      waitIn(line);
    } else if (line.own().before() == null && room.admits(line.blockers())) {
      takeAtOnce();
    } else {
      queueIfWanted();
    }
  }

  private void waitIn(SharedLine line) {
    Entry previous = line.own().before();
    Entry blocker = line.blocker();
    nextToEnter = previous == null && room.admits(line.blockers() - 1);
    if (previous != null && LockRecord.isForeignTicket(previous)) {
      remove(previous);
    } else if (previous != null) {
      waitFor(List.of(previous.key()), line);
    } else if (room.admits(line.blockers())) {
      takeAsFirst();
    } else if (blocker == null) {
      // The size entry was overwritten with zero.
      waitFor(List.of(keys.size()), line);
    } else if (blocker.key().startsWith(keys.queue()) && LockRecord.isForeignTicket(blocker)) {
      remove(blocker);
    } else {
      waitFor(room.toWatch(blocker), line);
    }
  }

  private void waitFor(List<String> filters, SharedLine line) {
    if (!park()) {
      ending.queued();
      lookout.waitFor(filters, line.own().revision());
    }
  }

  /** Handles a change of a key that blocks this attempt. */
  private void event(Entry entry) {
    if (nextToEnter && entry.isMarker() && entry.key().startsWith(keys.held())) {
      takeAsFirst();
    } else {
      lookout.end();
      look();
    }
  }

  private void takeAsFirst() {
    lookout.end();
    requests.commit(
        writes.takeAsFirst(ticketRevision, room),
        this::taken,
        why -> look(),
        this::look,
        error -> requests.again(error, this::look));
  }

  /** Removes a blocking ticket, such as one written after a delayed request was admitted. */
  private void remove(Entry ticket) {
    write(MutexWrites.remove(ticket));
  }

  /** Commits a prerequisite and then rereads the queue, whatever the outcome. */
  private void write(Transaction needed) {
    requests.commit(
        needed,
        committed -> look(),
        why -> look(),
        this::look,
        error -> requests.again(error, this::look));
  }
}
