package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock entry owned by the session's lease. A release within the minimum hold time replaces it
 * with an entry that expires. Confined to the session's mailbox.
 */
final class OwnedEntry implements HoldEntry {
  /**
   * Extra TTL after the minimum hold time, so that this process can hand the lock to a waiter
   * before the entry expires.
   */
  private static final Duration GRACE = Duration.ofMillis(200);

  private final Session session;
  private final HoldKeys keys;
  private final SessionLease lease;
  private final ValueUpdater entry;
  private final HoldClock holdClock;
  private boolean begun;
  private Operation release;
  private boolean mayRest = true;
  private boolean resting;

  OwnedEntry(QueuedAttempt granted, FencingToken token, long revision, HoldClock holdClock) {
    this.session = granted.session;
    this.keys = granted.keys();
    this.lease = granted.lease;
    this.entry = new ValueUpdater(session, keys, granted.record, token, revision);
    this.holdClock = holdClock;
    this.release = keys.release();
  }

  @Override
  public void publish(
      Bytes value, BooleanSupplier held, Runnable done, Consumer<@Nullable Throwable> failed) {
    entry.update(value, held, done, failed);
  }

  @Override
  public void chooseSuccessor(LeaseRef waiting) {
    release = keys.releaseTo(waiting);
  }

  @Override
  public void skipMinimumTime() {
    mayRest = false;
  }

  @Override
  public void startRelease(Consumer<ReleaseOutcome> done, Consumer<Throwable> refused) {
    if (begun) {
      return;
    }
    begun = true;
    if (rest().isZero()) {
      release(done, refused);
    } else {
      entry.loadGrantTime(() -> release(done, refused));
    }
  }

  private Duration rest() {
    return mayRest ? holdClock.remainingMinimum() : Duration.ZERO;
  }

  private void release(Consumer<ReleaseOutcome> done, Consumer<Throwable> refused) {
    new HoldRelease(
            session,
            keys,
            entry.record().attempt(),
            lease.ref(),
            entry.revision(),
            () -> lease.validity().ended(),
            outcome -> released(outcome, done))
        .by(this::step)
        .whenRefused(refused)
        .begin();
  }

  /** Chooses the operation for each attempt, because the minimum time may have passed. */
  private Operation step() {
    Duration rest = rest();
    resting = !rest.isZero();
    return resting ? entry.record().rest(keys.lock(), entry.grant(), rest.plus(GRACE)) : release;
  }

  private void released(ReleaseOutcome outcome, Consumer<ReleaseOutcome> done) {
    if (outcome == ReleaseOutcome.RESTING) {
      done.accept(outcome);
      session.afterUnlessClosed(holdClock.remainingMinimum(), this::wake);
    } else if (resting
        && !holdClock.remainingMinimum().isZero()
        && !HoldRelease.wentSince(lease.validity().ended())) {
      // Had an unacknowledged write been applied, its entry would still exist.
      done.accept(ReleaseOutcome.LOST);
    } else {
      done.accept(outcome);
    }
  }

  /** Hands the lock over after the minimum time. If this fails, the entry expires soon anyway. */
  private void wake() {
    session.request(
        bucket -> bucket.getAsync(keys.lock()),
        lock -> lock.filter(this::isOurRest).ifPresent(this::handOver),
        error -> {});
  }

  private boolean isOurRest(Entry lock) {
    return LockRecord.isResting(lock) && LockRecord.belongsTo(lock, entry.record().attempt());
  }

  private void handOver(Entry rest) {
    var handOver =
        Transaction.when(new Condition.KeyAt(keys.lock(), rest.revision()))
            .and(new Condition.LeaseAlive(lease.ref()))
            .then(release)
            .build();
    session.request(bucket -> bucket.commitAsync(handOver), result -> {}, error -> {});
  }
}
