package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.LeasedAttempt;
import io.holdfast.locks.internal.hold.QueuedAttempt;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a read hold while the same owner still has the write hold, so that no other writer can
 * intervene. Confined to the session's mailbox.
 */
final class Downgrade extends QueuedAttempt {
  private final HoldKeys own;
  private final SharedWrites writes;
  private final HoldKeys writer;
  private final LeaseRef owner;

  private Downgrade(Session session, SessionLease lease, Request request, AttemptListener ending) {
    super(session, lease, request.requester(), Bytes.EMPTY, ending);
    var keys = request.keys();
    this.own = keys.of(record.attempt(), keys.readers());
    this.writes = new SharedWrites(keys, record, own, own.ticket(lease.ref(), record.attempt()));
    this.writer = request.writer().keys();
    this.owner = request.writer().owner();
  }

  /** A request for a read hold beside {@code writer}, which must have been told to expect it. */
  record Request(SharedKeys keys, HeldLock writer, HoldTimes times, Requester requester)
      implements Acquisition.Request {

    @Override
    public void answered(@Nullable HeldLock granted) {
      writer.deferred().readerAnswered(granted);
    }

    @Override
    public String name() {
      return keys.name();
    }

    @Override
    public AcquireAttempt attempt(Session session, AttemptListener ending) {
      return new LeasedAttempt(
          session, ending, lease -> new Downgrade(session, lease, this, ending));
    }
  }

  @Override
  public HoldKeys keys() {
    return own;
  }

  @Override
  public void begin() {
    if (!lease.ref().equals(owner)) {
      // The write hold's lease is lost, even if the store has not expired it yet.
      busy();
      return;
    }
    requests.commit(
        writes.takeBeside(writer.lock()),
        committed -> granted(committed.token(0), committed.firstRevision()),
        why -> busy(),
        this::begin,
        this::failedToAsk);
  }

  private void failedToAsk(Throwable error) {
    if (error instanceof IndeterminateException) {
      resolveOutcome();
    } else {
      requests.retryOrFail(error, this::begin);
    }
  }

  @Override
  public void stopWaiting() {}
}
