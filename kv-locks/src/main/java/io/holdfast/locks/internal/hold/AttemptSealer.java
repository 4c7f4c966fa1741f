package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import io.holdfast.locks.internal.session.LeaseTerm;
import io.holdfast.locks.internal.session.Session;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Resolves an attempt's outcome: writes a marker that makes its delayed transactions fail, then
 * reads whether one had succeeded. Retries until the lease ends. Confined to the session's mailbox.
 */
final class AttemptSealer {
  private final Session session;
  private final HoldKeys keys;
  private final LockRecord attempt;
  private final LeaseTerm term;
  private final Consumer<Optional<Entry>> known;
  private final Backoff backoff;

  /** Creates the operation. {@code known} receives the lock entry if the attempt holds it. */
  AttemptSealer(
      Session session,
      HoldKeys keys,
      LockRecord attempt,
      LeaseTerm term,
      Consumer<Optional<Entry>> known) {
    this.session = session;
    this.keys = keys;
    this.attempt = attempt;
    this.term = term;
    this.known = known;
    this.backoff = session.backoff();
  }

  /**
   * Seals a cancelled attempt and releases any grant.
   *
   * @param sealed run when the ticket is gone or the lease has ended
   */
  static void cancel(
      Session session, HoldKeys keys, LockRecord attempt, LeaseTerm term, Runnable sealed) {
    Consumer<Entry> release =
        held ->
            new Release(
                    session,
                    keys,
                    attempt.attempt(),
                    attempt.lease(),
                    held.revision(),
                    term::ended,
                    outcome -> {})
                .begin();
    new AttemptSealer(
            session,
            keys,
            attempt,
            term,
            lock -> {
              lock.ifPresent(release);
              sealed.run();
            })
        .seal();
  }

  /** Uses a delete, because a bucket may deny purges and a remaining ticket could be granted. */
  void seal() {
    session.windows.cancellations().submit(keys.name(), this::send);
  }

  private void send(FairLimiter.Permit permit) {
    if (term.ended() instanceof LossReason.Closed) {
      // Closing removes all tickets of the lease in one write.
      permit.release();
      known.accept(Optional.empty());
      return;
    }
    var seal =
        Transaction.always()
            .then(
                new Operation.Delete(
                    keys.ticket(attempt.lease(), attempt.attempt()),
                    Headers.NONE,
                    MarkerTimes.SETTLING))
            .build();
    session.request(
        permit,
        bucket -> bucket.commitAsync(seal),
        done -> refresh(),
        error -> again(error, this::seal));
  }

  private void refresh() {
    session.request(
        bucket -> bucket.getAsync(keys.lock()),
        lock -> known.accept(lock.filter(entry -> LockRecord.belongsTo(entry, attempt.attempt()))),
        error -> again(error, this::refresh));
  }

  private void again(Throwable error, Runnable step) {
    if (term.ended() != null || error instanceof NotFoundException) {
      known.accept(Optional.empty());
    } else {
      session.after(backoff.next(), step);
    }
  }
}
