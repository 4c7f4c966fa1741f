package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.session.Session;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes updates to a held lock's value and tracks the entry's revision. Confined to the
 * session's mailbox.
 */
final class ValueUpdater {
  private final Session session;
  private final HoldKeys keys;
  private final FencingToken token;
  private final Queue<Step> queue = new ArrayDeque<>();
  private LockRecord record;
  private long revision;

  /** Loaded lazily, because it costs a read that most holds do not need. */
  private LockRecord.@Nullable Grant grant;

  ValueUpdater(
      Session session, HoldKeys keys, LockRecord record, FencingToken token, long revision) {
    this.session = session;
    this.keys = keys;
    this.record = record;
    this.token = token;
    this.revision = revision;
  }

  private record Step(
      Bytes value,
      BooleanSupplier held,
      Runnable done,
      Consumer<@Nullable Throwable> failed,
      Backoff backoff) {}

  /** Returns the last known revision of the entry. */
  long revision() {
    return revision;
  }

  LockRecord record() {
    return record;
  }

  /** Returns the grant. Its time is empty until {@link #loadGrantTime} has read it. */
  LockRecord.Grant grant() {
    return grant == null ? new LockRecord.Grant(token.revision(), Optional.empty()) : grant;
  }

  /** Reads the grant time if necessary, and runs {@code then} even if the read fails. */
  void loadGrantTime(Runnable then) {
    if (grant != null) {
      then.run();
      return;
    }
    session.request(
        bucket -> bucket.getAsync(keys.lock()),
        lock -> {
          lock.filter(entry -> LockRecord.belongsTo(entry, record.attempt()))
              .ifPresent(entry -> grant = LockRecord.Grant.of(entry));
          then.run();
        },
        error -> then.run());
  }

  /**
   * Writes {@code value}.
   *
   * @param held checked before each attempt
   * @param failed receives the error, or null if the lock is no longer held
   */
  void update(
      Bytes value, BooleanSupplier held, Runnable done, Consumer<@Nullable Throwable> failed) {
    queue.add(new Step(value, held, done, failed, session.backoff()));
    if (queue.size() == 1) {
      write(queue.element());
    }
  }

  private void write(Step step) {
    if (!step.held.getAsBoolean()) {
      finish(() -> step.failed.accept(null));
      return;
    }
    loadGrantTime(() -> commit(step));
  }

  private void commit(Step step) {
    var next = record.withValue(step.value);
    var rewrite =
        Transaction.when(new Condition.KeyAt(keys.lock(), revision))
            .then(next.rewrite(keys.lock(), grant()))
            .build();
    session.request(
        bucket -> bucket.commitAsync(rewrite),
        result -> {
          if (result instanceof Transaction.Result.Committed committed) {
            written(committed.firstRevision(), step);
          } else {
            refresh(step);
          }
        },
        error -> failed(step, error));
  }

  /**
   * Reads the entry after a conflict: either an earlier request was applied, or the lock is lost.
   */
  private void refresh(Step step) {
    session.request(
        bucket -> bucket.getAsync(keys.lock()),
        lock -> checked(step, lock.filter(entry -> LockRecord.belongsTo(entry, record.attempt()))),
        error -> failed(step, error));
  }

  private void checked(Step step, Optional<Entry> lock) {
    if (lock.isEmpty()) {
      finish(() -> step.failed.accept(null));
    } else if (lock.get().revision() != revision && lock.get().value().equals(step.value)) {
      written(lock.get().revision(), step);
    } else {
      revision = lock.get().revision();
      write(step);
    }
  }

  private void written(long at, Step step) {
    revision = at;
    record = record.withValue(step.value);
    finish(step.done);
  }

  private void failed(Step step, Throwable error) {
    if (Session.isRetryable(error) && step.held.getAsBoolean()) {
      session.after(step.backoff.next(), () -> refresh(step));
    } else {
      finish(() -> step.failed.accept(error));
    }
  }

  private void finish(Runnable outcome) {
    queue.remove();
    outcome.run();
    if (!queue.isEmpty()) {
      write(queue.element());
    }
  }
}
