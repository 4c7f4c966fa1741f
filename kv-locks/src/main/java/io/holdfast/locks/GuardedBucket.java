package io.holdfast.locks;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Commits transactions only while a given mutex is held. The store checks the holder atomically
 * with the write, so a former holder is rejected even before its successor has written anything.
 * Thread-safe.
 *
 * <p>A transaction covers one bucket, so the data must be in the lock bucket ({@link
 * LocksOptions#bucket}), which keeps no history. Avoid the key prefixes reserved in {@code
 * docs/contributing/lock-protocol.md}. For other buckets, use {@link
 * io.holdfast.locks.fencing.FencedBucket}.
 */
public final class GuardedBucket {
  /** A retry is needed only if the holder changes its value concurrently. */
  private static final int MAX_ATTEMPTS = 8;

  private final Bucket bucket;
  private final MutexHandle held;
  private final LockKeys keys;

  /**
   * Creates a view of the lock bucket that is guarded by a hold.
   *
   * @param bucket the bucket that contains the lock
   * @param held the hold that each transaction requires
   */
  public GuardedBucket(Bucket bucket, MutexHandle held) {
    this.bucket = bucket;
    this.held = held;
    this.keys = LockKeys.of(held.name());
  }

  /**
   * Commits a transaction if the lock is still held.
   *
   * <p>Fails with {@link LockLostException} if the hold has ended, or with {@link
   * WrongRevisionException} if the holder changed its value during each of {@value #MAX_ATTEMPTS}
   * attempts. Nothing is written in either case.
   *
   * @param transaction the transaction; two of the {@value Transaction#MAX_CONDITIONS} allowed
   *     conditions are reserved for the guard
   * @return the result, as for {@link Bucket#commitAsync}
   */
  public CompletionStage<Result> commitAsync(Transaction transaction) {
    return attempt(transaction, MAX_ATTEMPTS);
  }

  /**
   * Calls {@link #commitAsync} and waits for the result.
   *
   * @param transaction the transaction to commit
   * @return the result of the transaction
   * @throws InterruptedException if interrupted while waiting
   */
  public Result commit(Transaction transaction) throws InterruptedException {
    return Waiting.on(commitAsync(transaction));
  }

  private CompletionStage<Result> attempt(Transaction transaction, int triesLeft) {
    return bucket
        .getAsync(keys.lock())
        .thenCompose(found ->
            found
                .filter(this::isThisGrant)
                .map(lock -> commit(transaction, lock, triesLeft))
                .orElseGet(() -> CompletableFuture.failedStage(lost())));
  }

  private CompletionStage<Result> commit(Transaction transaction, Entry lock, int triesLeft) {
    int own = transaction.conditions().size();
    return bucket
        .commitAsync(guarded(transaction, lock))
        .thenCompose(result -> {
          if (!(result instanceof Result.Refused refused) || refused.conditionIndex() < own) {
            return CompletableFuture.completedStage(result);
          }
          return triesLeft > 1
              ? attempt(transaction, triesLeft - 1)
              : CompletableFuture.failedStage(
                  new WrongRevisionException(
                      bucket.name(), lock.key(), lock.revision(), refused.actualRevision()));
        });
  }

  /**
   * Checks the lease as well as the revision, because a recreated bucket may have another grant at
   * the same revision.
   */
  private static Transaction guarded(Transaction transaction, Entry lock) {
    List<Condition> conditions = new ArrayList<>(transaction.conditions());
    conditions.add(new Condition.KeyAt(lock.key(), lock.revision()));
    lock.owner().map(Condition.LeaseAlive::new).ifPresent(conditions::add);
    return new Transaction(conditions, transaction.operations());
  }

  private boolean isThisGrant(Entry lock) {
    return LockRecord.token(lock).equals(held.token()) && !LockRecord.isResting(lock);
  }

  private LockLostException lost() {
    return new LockLostException(held.name(), held.token(), held.state());
  }
}
