package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseRef;

/**
 * Acquires a read hold while the same owner still has the write hold, so that no other writer can
 * intervene. Confined to the session's mailbox.
 */
final class Downgrade extends Attempt {
  private final HoldKeys own;
  private final SharedWrites writes;
  private final HoldKeys writer;
  private final LeaseRef owner;

  private Downgrade(Session session, Lease lease, Wish wish, AttemptEnding ending) {
    super(session, lease, wish.asker(), Bytes.EMPTY, ending);
    var keys = wish.keys();
    this.own = keys.of(record.attempt(), keys.readers());
    this.writes =
        new SharedWrites(keys, record, own.lock(), own.ticket(lease.ref(), record.attempt()));
    this.writer = wish.writer();
    this.owner = wish.owner();
  }

  /** A request to downgrade the write hold {@code writer} of the lease {@code owner}. */
  record Wish(SharedKeys keys, HoldKeys writer, LeaseRef owner) implements Acquisition.Wish {
    /** Returns the requester of the write hold, which also owns the read hold. */
    Asker asker() {
      return Asker.of(writer.lock().substring(keys.writers().length()));
    }

    @Override
    public String name() {
      return keys.name();
    }

    @Override
    public String mode() {
      return "downgrade";
    }

    @Override
    public Pursuit attempt(Session session, AttemptEnding ending) {
      return new LeasedPursuit(
          session, ending, lease -> new Downgrade(session, lease, this, ending));
    }
  }

  @Override
  public HoldKeys keys() {
    return own;
  }

  @Override
  void begin() {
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
      sealAndTell();
    } else {
      requests.again(error, this::begin);
    }
  }

  @Override
  void stopWaiting() {}
}
