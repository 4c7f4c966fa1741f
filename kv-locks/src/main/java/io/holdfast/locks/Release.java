package io.holdfast.locks;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a hold back, where it is a lock to the oldest ticket; goes on until the outcome is known or
 * the lease has ended. Confined to the session's mailbox.
 */
final class Release {
  private final Session session;
  private final HoldKeys keys;
  private final String attempt;
  private final LeaseRef lease;
  private final Supplier<@Nullable LossReason> ended;
  private final Consumer<ReleaseOutcome> done;
  private final Backoff backoff;
  private Consumer<Throwable> refused = error -> {};
  private Supplier<Operation> step;
  private long revision;

  /** Whether an earlier sending may have arrived. */
  private boolean uncertain;

  /**
   * A release of the hold of {@code attempt}, last known at {@code revision}.
   *
   * @param lease that owns the hold: where the bucket was deleted and begun anew, somebody else's
   *     hold may stand at the same revision, but never with the same lease
   * @param ended how the lease has ended, with which the hold goes; null while it has not
   */
  Release(
      Session session,
      HoldKeys keys,
      String attempt,
      LeaseRef lease,
      long revision,
      Supplier<@Nullable LossReason> ended,
      Consumer<ReleaseOutcome> done) {
    this.session = session;
    this.keys = keys;
    this.attempt = attempt;
    this.lease = lease;
    this.revision = revision;
    this.ended = ended;
    this.done = done;
    this.backoff = session.backoff();
    this.step = keys::release;
  }

  /** What to do with the lock instead of handing it over; asked before each try. */
  Release by(Supplier<Operation> otherStep) {
    step = otherStep;
    return this;
  }

  /**
   * Whom to tell when the store refuses for a reason that does not pass by itself. It goes on
   * trying: the reason may be mended, and nothing else would free the lock while its lease lives.
   */
  Release whenRefused(Consumer<Throwable> told) {
    refused = told;
    return this;
  }

  /** One write: it goes to whoever waits first, or is free. */
  void begin() {
    session.windows.releases().submit(keys.name(), this::send);
  }

  private void send(FairLimiter.Permit permit) {
    Operation operation = step.get();
    var handOver =
        Transaction.when(new Condition.KeyAt(keys.lock(), revision))
            .and(new Condition.LeaseAlive(lease))
            .then(operation)
            .build();
    session.ask(
        permit,
        bucket -> bucket.commitAsync(handOver),
        result -> {
          if (result instanceof Transaction.Result.Committed
              && operation instanceof Operation.Put) {
            done.accept(ReleaseOutcome.RESTING);
          } else if (result instanceof Transaction.Result.Committed committed) {
            released(committed.revisions() > 1);
          } else {
            look();
          }
        },
        error -> {
          uncertain |= error instanceof IndeterminateException;
          tryAgain(error);
        });
  }

  private void released(boolean handedOver) {
    if (handedOver) {
      session.busy.add(keys);
    } else {
      session.busy.remove(keys);
    }
    done.accept(handedOver ? ReleaseOutcome.HANDED_OVER : ReleaseOutcome.RELEASED);
  }

  private void look() {
    session.ask(bucket -> bucket.getAsync(keys.lock()), this::decide, this::tryAgain);
  }

  /** The lock is not where it was: rewritten, or an earlier sending arrived, or it was lost. */
  private void decide(Optional<Entry> lock) {
    boolean ours = lock.isPresent() && LockRecord.belongsTo(lock.get(), attempt);
    if (ours && LockRecord.isResting(lock.get())) {
      done.accept(ReleaseOutcome.RESTING);
    } else if (ours) {
      revision = lock.get().revision();
      begin();
    } else if (uncertain) {
      released(lock.isPresent());
    } else {
      gone();
    }
  }

  private void gone() {
    done.accept(wentSince(ended.get()) ? ReleaseOutcome.RELEASED : ReleaseOutcome.LOST);
  }

  /**
   * Whether a hold that was given back went with its lease only after that: as far as this process
   * knew it was held then, and nobody has ended the lease by hand.
   */
  static boolean wentSince(@Nullable LossReason reason) {
    return reason instanceof LossReason.UnreachablePastDeadline
        || reason instanceof LossReason.Closed;
  }

  private void tryAgain(Throwable error) {
    if (error instanceof NotFoundException) {
      done.accept(ReleaseOutcome.LOST);
    } else if (ended.get() != null) {
      gone();
    } else {
      if (!Session.isPassing(error)) {
        refused.accept(error);
      }
      session.after(backoff.next(), this::look);
    }
  }
}
