package io.holdfast.config;

import io.holdfast.config.internal.history.BucketHistory;
import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result.Committed;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.WriteTurns;
import io.holdfast.kv.internal.WriteTurns.Committer;
import io.holdfast.kv.watch.KeyFilter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Edits, compares and rolls back the configuration in a bucket. Immutable.
 *
 * <p>Earlier values come from the bucket's history: {@code
 * BucketConfig.builder("settings").history(20)} keeps the last 20 values of each key. Set the
 * history when you create the bucket. If you raise it later, values that were already dropped look
 * as if they never existed.
 *
 * <p>A diff or rollback to a revision inside a transaction fails, and the error names the nearest
 * valid revisions.
 */
public final class ConfigWriter {
  /** Limits the attempts of a rollback that conflicts with concurrent writes. */
  private static final int MAX_ATTEMPTS = 10;

  private final Bucket bucket;
  private final String message;

  private ConfigWriter(Bucket bucket, String message) {
    this.bucket = bucket;
    this.message = message;
  }

  /**
   * Creates a writer without contacting the store.
   *
   * @param bucket the bucket that holds the configuration
   * @return the writer
   */
  public static ConfigWriter on(Bucket bucket) {
    return new ConfigWriter(bucket, "");
  }

  /**
   * Returns a writer whose edits and rollbacks have a {@linkplain ConfigEdit#message message}.
   *
   * @param message the reason for the changes, or an empty string for none
   * @return a copy with the message
   * @throws InvalidArgumentException if the message is too long
   */
  public ConfigWriter withMessage(String message) {
    return new ConfigWriter(bucket, MessageHeader.check(message));
  }

  /**
   * Starts an atomic change to several keys.
   *
   * @return an empty edit
   */
  public ConfigEdit edit() {
    return new ConfigEdit(bucket).message(message);
  }

  /**
   * Reads the current values.
   *
   * @return a stage with a snapshot of the latest revision
   */
  public CompletionStage<ConfigSnapshot> snapshotAsync() {
    return bucket
        .entriesAsync()
        .thenApply(found ->
            Snapshots.without(Snapshots.of(found.items(), found.revision()), StagedChanges.KEY));
  }

  /**
   * Reads the current values.
   *
   * @return a snapshot of the latest revision
   * @throws InterruptedException if interrupted while waiting
   */
  public ConfigSnapshot snapshot() throws InterruptedException {
    return Waiting.on(snapshotAsync());
  }

  /**
   * Reads the values at an earlier revision. The stage fails with {@link
   * io.holdfast.kv.NotFoundException} if the history is too short. It fails with {@link
   * InvalidArgumentException} if the revision does not exist yet or is inside a transaction; the
   * message names the nearest valid revisions.
   *
   * @param revision the revision to read
   * @return a stage with the snapshot
   */
  public CompletionStage<ConfigSnapshot> atAsync(long revision) {
    return BucketHistory.of(bucket).thenApply(history -> history.at(revision));
  }

  /**
   * Reads the values at an earlier revision; see {@link #atAsync} for failures.
   *
   * @param revision the revision to read
   * @return the snapshot
   * @throws InterruptedException if interrupted while waiting
   */
  public ConfigSnapshot at(long revision) throws InterruptedException {
    return Waiting.on(atAsync(revision));
  }

  /**
   * Compares two revisions. The stage fails like {@link #atAsync}.
   *
   * @param from the old revision
   * @param to the new revision
   * @return a stage with the differences
   */
  public CompletionStage<ConfigDiff> diffAsync(long from, long to) {
    return BucketHistory.of(bucket)
        .thenApply(history -> ConfigDiff.between(history.at(from), history.at(to)));
  }

  /**
   * Compares two revisions; see {@link #atAsync} for failures.
   *
   * @param from the old revision
   * @param to the new revision
   * @return the differences
   * @throws InterruptedException if interrupted while waiting
   */
  public ConfigDiff diff(long from, long to) throws InterruptedException {
    return Waiting.on(diffAsync(from, to));
  }

  /**
   * Restores keys to their values and order at an earlier revision. The rollback is one new
   * transaction, so it can be rolled back too. The stage fails like {@link #atAsync} and {@link
   * ConfigEdit#commitAsync}, or with {@link UnavailableException} if every attempt conflicts with
   * another write.
   *
   * @param revision the revision to restore
   * @param filters the keys or patterns to restore; none means all keys
   * @return a stage with the bucket's revision after the rollback
   * @throws InvalidArgumentException if a filter is invalid
   */
  public CompletionStage<Long> rollBackAsync(long revision, String... filters) {
    for (String filter : filters) {
      Names.checkFilter(filter);
    }
    var keys = KeyFilter.of(filters.length == 0 ? List.of(">") : List.of(filters));
    return WriteTurns.inTurn(bucket, committer -> rollBack(committer, revision, keys, 1));
  }

  private CompletionStage<Long> rollBack(
      Committer committer, long revision, KeyFilter keys, int attempt) {
    return BucketHistory.of(bucket)
        .thenCompose(history -> {
          var now = history.now();
          var then = history.at(revision);
          List<Operation> change = operations(ConfigDiff.between(now, then).only(keys));
          Predicate<String> restored = key -> keys.matches(key) && then.keys().contains(key);
          List<String> order = Snapshots.positioned(then).stream().filter(restored).toList();
          Set<String> unplaced =
              Snapshots.positioned(now).stream().filter(restored).collect(Collectors.toSet());
          order.forEach(unplaced::remove);
          List<Operation> back = KeyOrder.keep(history.live(), change, order, unplaced);
          return back.isEmpty()
              ? CompletableFuture.completedFuture(now.revision())
              : write(committer, ChangeMessages.add(back, change, message), now.revision())
                  .thenCompose(done ->
                      done > 0
                          ? CompletableFuture.completedFuture(done)
                          : retry(committer, revision, keys, attempt));
        });
  }

  private static List<Operation> operations(ConfigDiff change) {
    return change.changes().stream()
        .map(each ->
            each.bytesAfter()
                .<Operation>map(value -> Operation.Put.of(each.key(), value))
                .orElseGet(() -> Operation.Delete.of(each.key())))
        .toList();
  }

  /** Applies {@code change} if the bucket is still at {@code base}; yields 0 on a conflict. */
  private static CompletionStage<Long> write(
      Committer committer, List<Operation> change, long base) {
    return committer
        .commit(new Transaction(List.of(new Condition.BucketAt(base)), change))
        .thenApply(result ->
            result instanceof Committed done ? done.firstRevision() + done.revisions() - 1 : 0L);
  }

  private CompletionStage<Long> retry(
      Committer committer, long revision, KeyFilter keys, int attempt) {
    return attempt < MAX_ATTEMPTS
        ? rollBack(committer, revision, keys, attempt + 1)
        : CompletableFuture.failedFuture(
            new UnavailableException(
                "cannot roll back bucket '"
                    + bucket.name()
                    + "': every attempt conflicted with another write; retry when it is"
                    + " less busy"));
  }

  /**
   * Restores keys to an earlier revision; see {@link #rollBackAsync}.
   *
   * @param revision the revision to restore
   * @param filters the keys or patterns to restore; none means all keys
   * @return the bucket's revision after the rollback
   * @throws InterruptedException if interrupted while waiting
   */
  public long rollBack(long revision, String... filters) throws InterruptedException {
    return Waiting.on(rollBackAsync(revision, filters));
  }
}
