package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Operation;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.flow.ConflictBackoff;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import io.holdfast.locks.internal.session.AttemptRequests;
import io.holdfast.locks.internal.session.KeyWatcher;
import io.holdfast.locks.internal.session.LeaseListener;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One participant in a barrier round; see "Barriers" in {@code docs/contributing/lock-protocol.md}.
 * Its outcome is read only from the marker under its own key. Confined to the session's mailbox.
 */
final class Participant implements LeaseListener {
  /** Receives the outcome. Exactly one of the last three methods is called. */
  interface Listener {
    /** Called when the participant starts to wait or has ended, and so has no request to send. */
    void idle();

    /** Called with the arrival index when all parties have arrived. */
    void passed(int arrivalIndex);

    /** Called when the round is broken. */
    void broken(String why);

    /** Called on a permanent error or an unknown outcome. */
    void failed(Throwable error);
  }

  private static final String GONE = "the lease of a waiting participant has ended";

  private final Session session;
  private final SessionLease lease;
  private final NamedBarrier barrier;
  private final Listener listener;
  private final LockRecord record;
  private final String key;
  private final AttemptRequests requests;
  private final KeyWatcher watcher;
  private final ConflictBackoff conflicts;

  /** The revision of its entry, or 0 if that is not known. */
  private long arrival;

  /** When it was last known not to have passed, or null before its first write. */
  private @Nullable Timestamp known;

  /** Whether its entry was ever seen in the store. */
  private boolean waited;

  /** Whether the marker with its outcome may have expired unseen. */
  private boolean untraceable;

  /** The reason for leaving, or null. */
  private @Nullable String leaving;

  /** Whether the caller has stopped waiting for the outcome. */
  private boolean abandoned;

  /** Whether it has begun to prevent an arrival that was never confirmed. */
  private boolean sealing;

  /** The revision at which it last read the round before that. */
  private long readRevision;

  /** Whether it only watches the round. */
  private boolean watching;

  Participant(Session session, SessionLease lease, NamedBarrier barrier, Listener listener) {
    this.session = session;
    this.lease = lease;
    this.barrier = barrier;
    this.listener = listener;
    this.record = LockRecord.of(session.newId(), lease.ref(), session.options, Bytes.EMPTY);
    this.key = barrier.waiting(record.attempt());
    this.requests = new AttemptRequests(session, lease, this::onRetry, this::failed);
    this.conflicts = new ConflictBackoff(session.options.random());
    this.watcher =
        new KeyWatcher(
            session, this::event, this::refresh, () -> requests.retryLater(this::refresh));
  }

  void start() {
    session.cleanups.begin(this);
    lease.add(this);
    refresh();
  }

  /** Returns whether its entry was ever seen in the store. */
  boolean hasArrived() {
    return waited;
  }

  /** Breaks the round unless it has completed, and reports either outcome. */
  void leave(String why) {
    if (leaving == null && !requests.over()) {
      leaving = why;
      // Otherwise a request is in flight, and the step after it will leave.
      if (watching || requests.isPaused()) {
        refresh();
      }
    }
  }

  /** Leaves in the background, retrying only while the lease is alive. */
  void abandon(String why) {
    abandoned = true;
    leave(why);
  }

  @Override
  public void onLoss(LossReason reason) {
    leave("the lease of " + record.owner() + " has ended");
  }

  private void refresh() {
    refresh(false);
  }

  private void refresh(boolean everybody) {
    watching = false;
    requests.cancelRetry();
    if (!requests.over()) {
      var asked = Timestamp.now(session.clock);
      long assumed = arrival;
      session.request(
          bucket -> bucket.rangesAsync(BarrierRound.ranges(barrier, key, assumed, everybody)),
          found -> decide(found, asked, assumed),
          error -> requests.retryOrFail(error, this::refresh));
    }
  }

  private void decide(Listing<RangeResult> found, Timestamp asked, long assumedArrival) {
    if (requests.over()) {
      return;
    }
    var round = BarrierRound.of(barrier, found);
    if (!sealing) {
      readRevision = round.revision();
    }
    Entry mine = round.mine();
    if (mine != null) {
      known = asked;
      waited = true;
      untraceable = false;
      arrival = mine.revision();
      if (arrival == assumedArrival) {
        stay(round);
      } else {
        refresh();
      }
    } else if (known == null) {
      join(round);
    } else {
      trace(round, known);
    }
  }

  private void stay(BarrierRound round) {
    if (leaving != null) {
      breakUp(round, leaving);
    } else if (round.isIntact()) {
      watcher.waitFor(List.of(key, round.neighbour()), round.revision());
      watching = true;
      listener.idle();
    } else {
      breakUp(round, GONE);
    }
  }

  private void join(BarrierRound round) {
    if (leaving != null) {
      leaveWithoutArriving(leaving);
    } else if (!round.isIntact()) {
      breakUp(round, GONE);
    } else if (round.lacksOne() && !round.isListed()) {
      refresh(true);
    } else {
      try {
        round.checkParties();
      } catch (HoldfastException otherBarrier) {
        failed(otherBarrier);
        return;
      }
      known = Timestamp.now(session.clock);
      write(round.lacksOne() ? round.pass(key, record) : round.arrive(key, record));
    }
  }

  private void breakUp(BarrierRound round, String why) {
    if (round.isListed()) {
      write(round.breakUp(why));
    } else {
      refresh(true);
    }
  }

  /** Commits a transaction and then rereads the round, whatever the outcome. */
  private void write(Transaction next) {
    requests.commit(
        next,
        committed -> {
          // If this write was the arrival, its first operation wrote the participant's entry.
          arrival = committed.firstRevision();
          refresh();
        },
        refused -> requests.after(conflicts.next(), this::refresh),
        this::refresh,
        error -> requests.retryOrFail(error, this::refresh));
  }

  /** Reads the marker under the participant's key to learn why it is not waiting. */
  private void trace(BarrierRound round, Timestamp since) {
    session.request(
        bucket -> bucket.historyAsync(key),
        history -> {
          if (requests.over()) {
            return;
          }
          if (!history.items().isEmpty()) {
            read(history.items().get(history.items().size() - 1));
          } else if (isTooOld(since)) {
            untraceable = true;
            // An arrival may still be in flight, and would count as a participant that nobody
            // awaits.
            if (waited) {
              gone();
            } else {
              seal();
            }
          } else if (waited) {
            gone();
          } else if (leaving == null) {
            join(round);
          } else {
            seal();
          }
        },
        error -> requests.retryOrFail(error, this::refresh));
  }

  /** Checks both clocks, because the monotonic one may stop during a suspend. */
  private boolean isTooOld(Timestamp since) {
    var now = Timestamp.now(session.clock);
    long age = Math.max(now.nanos() - since.nanos(), now.wallNanos() - since.wallNanos());
    return age > MarkerTimes.TRACEABLE.toNanos();
  }

  /** Writes a marker so that an arrival still in flight fails. */
  private void seal() {
    sealing = true;
    write(
        Transaction.when(new Condition.KeyUntraced(key))
            .then(new Operation.Delete(key, Headers.NONE, MarkerTimes.SETTLING))
            .build());
  }

  private void event(Entry entry) {
    if (entry.isMarker() && entry.key().equals(key)) {
      read(entry);
    } else if (entry.isMarker()
        && BarrierRound.arrivalIndex(entry).isEmpty()
        && BarrierRound.whyBroken(entry).isEmpty()) {
      refresh();
    }
  }

  private void read(Entry newest) {
    var arrivalIndex = BarrierRound.arrivalIndex(newest);
    var why = BarrierRound.whyBroken(newest);
    if (!newest.isMarker()) {
      refresh();
    } else if (arrivalIndex.isPresent()) {
      finish();
      listener.passed(arrivalIndex.get());
    } else if (why.isPresent()) {
      broken(why.get());
    } else {
      gone();
    }
  }

  private void gone() {
    if (untraceable) {
      failed(
          new IndeterminateException(
              "the outcome of " + barrier + " is unknown: its record has expired"));
      return;
    }
    if (leaving == null) {
      broken("the lease of " + record.owner() + " has ended");
    } else if (sealing && !waited) {
      leaveWithoutArriving(leaving);
    } else {
      broken(leaving);
    }
  }

  private void leaveWithoutArriving(String why) {
    new RoundBreak(session, barrier, why, readRevision).start();
    broken(why);
  }

  private void broken(String why) {
    finish();
    listener.broken(why);
  }

  private void onRetry(Throwable error) {
    if (abandoned && !session.cleanups.shouldRetry(lease.validity().ended(), error)) {
      finish();
    }
  }

  private void failed(Throwable error) {
    finish();
    listener.failed(error);
  }

  private void finish() {
    requests.end();
    lease.remove(this);
    watcher.end();
    session.cleanups.end(this);
    listener.idle();
  }
}
