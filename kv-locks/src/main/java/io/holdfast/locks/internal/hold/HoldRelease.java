package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Releases a hold, retrying until the outcome is known or the lease ends. Confined to the session's
 * mailbox.
 */
final class HoldRelease {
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

  /** Whether an earlier request may have been applied. */
  private boolean uncertain;

  private boolean extraPermitsMayRemain;

  /**
   * Creates the release of a hold last seen at {@code revision}.
   *
   * @param lease the owner, checked because a recreated bucket may have another hold at the same
   *     revision
   * @param ended supplies why the lease ended, or null while it is alive
   */
  HoldRelease(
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
    this.done = done.andThen(outcome -> session.cleanups.end(this));
    this.backoff = session.backoff();
    this.step = keys::release;
    this.extraPermitsMayRemain = !keys.extraPermits().isEmpty();
  }

  /** Replaces the release operation. The supplier is called before each attempt. */
  HoldRelease by(Supplier<Operation> otherStep) {
    step = otherStep;
    return this;
  }

  /**
   * Sets the callback for errors that are not transient. Retries continue, because nothing else
   * frees the lock while the lease is alive.
   */
  HoldRelease whenRefused(Consumer<Throwable> told) {
    refused = told;
    return this;
  }

  /** Sends one write that hands the lock to the first waiter or frees it. */
  void begin() {
    session.cleanups.begin(this);
    session.windows.releases().submit(keys.name(), this::send);
  }

  private void send(FairLimiter.Permit permit) {
    Operation operation = step.get();
    var unchanged = Transaction.when(new Condition.KeyAt(keys.lock(), revision));
    var handOver = removeExtraPermits(unchanged).then(operation).build();
    session.requestUrgent(
        bucket -> bucket.commitAsync(handOver),
        result -> {
          permit.release();
          if (result instanceof Transaction.Result.Committed
              && operation instanceof Operation.Put) {
            done.accept(ReleaseOutcome.RESTING);
          } else if (result instanceof Transaction.Result.Committed committed) {
            released(committed.revisions() > handOver.operations().size());
          } else {
            refresh();
          }
        },
        error -> {
          permit.release();
          uncertain |= error instanceof IndeterminateException;
          tryAgain(error);
        });
  }

  private Transaction.Builder removeExtraPermits(Transaction.Builder write) {
    write.and(new Condition.LeaseAlive(lease));
    keys.extraPermits().forEach(key -> write.then(SharedKeys.release(key)));
    return write;
  }

  private void released(boolean handedOver) {
    if (handedOver) {
      session.recentlyBusy.add(keys);
    } else {
      session.recentlyBusy.remove(keys);
    }
    done.accept(handedOver ? ReleaseOutcome.HANDED_OVER : ReleaseOutcome.RELEASED);
  }

  private void refresh() {
    session.requestUrgent(bucket -> bucket.getAsync(keys.lock()), this::decide, this::tryAgain);
  }

  /** Resolves a conflict: the entry was rewritten, already released, or lost. */
  private void decide(Optional<Entry> lock) {
    boolean ours = lock.isPresent() && LockRecord.belongsTo(lock.get(), attempt);
    if (ours && LockRecord.isResting(lock.get())) {
      done.accept(ReleaseOutcome.RESTING);
    } else if (ours) {
      revision = lock.get().revision();
      begin();
    } else if (extraPermitsMayRemain) {
      // An operator may have removed only the first permit's key.
      session.requestUrgent(
          bucket -> bucket.commitAsync(removeExtraPermits(Transaction.always()).build()),
          result -> {
            extraPermitsMayRemain = false;
            decide(lock);
          },
          this::tryAgain);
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
   * Returns whether the lease ended only after the release began, so that the hold counts as
   * released.
   */
  static boolean wentSince(@Nullable LossReason reason) {
    return reason instanceof LossReason.UnreachablePastDeadline
        || reason instanceof LossReason.Closed;
  }

  private void tryAgain(Throwable error) {
    if (error instanceof NotFoundException) {
      done.accept(ReleaseOutcome.LOST);
    } else if (!session.cleanups.shouldRetry(ended.get(), error)) {
      gone();
    } else {
      if (!Session.isRetryable(error)) {
        refused.accept(error);
      }
      session.afterUrgent(backoff.next(), this::refresh);
    }
  }
}
