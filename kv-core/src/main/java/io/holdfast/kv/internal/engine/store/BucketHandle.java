package io.holdfast.kv.internal.engine.store;

import static io.holdfast.kv.Names.checkFilters;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.ApplicationHeaders;
import io.holdfast.kv.internal.Compaction;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.RequestRules;
import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.kv.internal.SimilarKeys;
import io.holdfast.kv.internal.WriteTurns;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * A handle to a bucket of a {@link LogBackedStore}. It is resolved by name, so it follows a bucket
 * that is deleted and recreated. Immutable.
 *
 * <p>Blocking writes and gets wait directly on the log's future to avoid a switch to a callback
 * thread.
 */
final class BucketHandle
    implements Bucket, Compaction.Store, WriteTurns.Store, SimilarKeys.Store, LeaseKeeper {
  private final String name;
  private final LogBackedStore store;
  private final Reads reads;
  private final WriteTurns turns;

  BucketHandle(String name, LogBackedStore store, Reads reads, WriteTurns turns) {
    this.name = name;
    this.store = store;
    this.reads = reads;
    this.turns = turns;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public CompletionStage<Optional<Entry>> getAsync(String key, Consistency consistency) {
    return onCallbackThread(reads.get(name, Names.checkKey(key), consistency));
  }

  @Override
  public Optional<Entry> get(String key, Consistency consistency) throws InterruptedException {
    return reads.awaitGet(name, Names.checkKey(key), consistency);
  }

  @Override
  public CompletionStage<Optional<Entry>> getRevisionAsync(String key, long revision) {
    Names.checkKey(key);
    RequestRules.checkRevision(key, revision);
    return onCallbackThread(reads.at(name, key, revision));
  }

  @Override
  public CompletionStage<Listing<String>> keysAsync(String... filters) {
    return onCallbackThread(reads.keys(name, checkFilters(filters)));
  }

  @Override
  public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
    return onCallbackThread(reads.entries(name, checkFilters(filters)));
  }

  @Override
  public CompletionStage<Listing<Entry>> entries(SimilarKeys similar) {
    return onCallbackThread(reads.entries(name, similar::matches, () -> false));
  }

  @Override
  public CompletionStage<Listing<RangeResult>> rangesAsync(List<KeyRange> ranges) {
    return onCallbackThread(reads.ranges(name, ranges));
  }

  @Override
  public CompletionStage<Listing<Entry>> historyAsync(String key) {
    return onCallbackThread(reads.history(name, Names.checkKey(key)));
  }

  @Override
  public CompletionStage<BucketStatus> statusAsync() {
    return onCallbackThread(reads.status(name));
  }

  @Override
  public CompletionStage<Long> putAsync(String key, Bytes value, WriteOptions options) {
    return onCallbackThread(write(options.put(key, value)));
  }

  @Override
  public long put(String key, Bytes value, WriteOptions options) throws InterruptedException {
    return Waiting.on(write(options.put(key, value)));
  }

  @Override
  public CompletionStage<Long> createAsync(String key, Bytes value, WriteOptions options) {
    return onCallbackThread(write(options.put(key, value), new Condition.KeyAbsent(key)));
  }

  @Override
  public long create(String key, Bytes value, WriteOptions options) throws InterruptedException {
    return Waiting.on(write(options.put(key, value), new Condition.KeyAbsent(key)));
  }

  @Override
  public CompletionStage<Long> updateAsync(
      String key, Bytes value, long expectedRevision, WriteOptions options) {
    return onCallbackThread(write(options.put(key, value), at(key, expectedRevision)));
  }

  @Override
  public long update(String key, Bytes value, long expectedRevision, WriteOptions options)
      throws InterruptedException {
    return Waiting.on(write(options.put(key, value), at(key, expectedRevision)));
  }

  @Override
  public CompletionStage<Long> deleteAsync(String key) {
    return onCallbackThread(write(Operation.Delete.of(key)));
  }

  @Override
  public CompletionStage<Long> deleteAsync(String key, long expectedRevision) {
    return onCallbackThread(write(Operation.Delete.of(key), at(key, expectedRevision)));
  }

  @Override
  public CompletionStage<Long> purgeAsync(String key) {
    return onCallbackThread(write(Operation.Purge.of(key)));
  }

  @Override
  public CompletionStage<Long> purgeAsync(String key, long expectedRevision) {
    return onCallbackThread(write(Operation.Purge.of(key), at(key, expectedRevision)));
  }

  @Override
  public CompletionStage<Transaction.Result> commitAsync(Transaction transaction) {
    return onCallbackThread(transact(transaction));
  }

  @Override
  public Transaction.Result commit(Transaction transaction) throws InterruptedException {
    return Waiting.on(transact(transaction));
  }

  @Override
  public <T> CompletionStage<T> inTurn(Function<WriteTurns.Committer, CompletionStage<T>> edit) {
    return turns.edit(() -> edit.apply(transaction -> onCallbackThread(send(transaction))));
  }

  @Override
  public CompletionStage<Result> keepAlive(List<Renewal> renewals, boolean urgent) {
    if (!store.supportsFormat(Command.KeepAlive.FORMAT)) {
      return CompletableFuture.failedFuture(
          new InvalidArgumentException(ServerMessages.NO_KEEP_ALIVES));
    }
    var keepAlive = new Command.KeepAlive(name, renewals, urgent, LeaseTime.NEVER);
    return onCallbackThread(store.write(keepAlive, outcome -> OutcomeMapper.kept(name, outcome)));
  }

  @Override
  public boolean mayFailOver() {
    return store.hasPeers();
  }

  @Override
  public CompletionStage<Long> compactAsync(Duration olderThan, LongConsumer progress) {
    return store.compact(this, olderThan, progress);
  }

  @Override
  public CompletionStage<Listing<Entry>> markers(long from, long to) {
    return reads.markers(name, from, to);
  }

  @Override
  public CompletionStage<Long> purgeBelow(String key, long revision, long incarnation) {
    var purge = new Command.PurgeEntries(name, key, revision, 0);
    return store.write(
        new Command.Compact(incarnation, purge), outcome -> OutcomeMapper.removed(name, outcome));
  }

  @Override
  public Watch watch(WatchOptions options, WatchListener listener) {
    return store.watch(name, options, listener);
  }

  @Override
  public String toString() {
    return "bucket '" + name + "' of " + store;
  }

  private CompletableFuture<Long> write(Operation operation, Condition... conditions) {
    var write = Command.Write.of(name, ApplicationHeaders.check(operation), conditions);
    return turns
        .<Long>write(
            write.operations(),
            () -> store.write(write, outcome -> OutcomeMapper.revision(write, outcome)))
        .toCompletableFuture();
  }

  private CompletableFuture<Transaction.Result> transact(Transaction transaction) {
    return turns.write(transaction.operations(), () -> send(transaction)).toCompletableFuture();
  }

  private CompletableFuture<Transaction.Result> send(Transaction transaction) {
    var write =
        new Command.Write(
            name,
            transaction.conditions(),
            ApplicationHeaders.check(transaction).operations(),
            MessageId.NONE,
            LeaseTime.NEVER);
    return store.write(write, outcome -> OutcomeMapper.result(name, outcome));
  }

  private static Condition at(String key, long expectedRevision) {
    return new Condition.KeyAt(key, expectedRevision);
  }

  private <T> CompletableFuture<T> onCallbackThread(CompletableFuture<T> answer) {
    return store.onCallbackThread(answer);
  }
}
