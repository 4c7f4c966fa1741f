package io.holdfast.simulation;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.WriteTurns;
import io.holdfast.simulation.RemoteCalls.Effect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** A bucket handle that sends each call over the simulated network. */
final class SimulatedBucket implements Bucket, WriteTurns.Store, LeaseKeeper {
  private final String name;
  private final RemoteCalls calls;
  private final RemoteWatches watches;
  private final Capabilities capabilities;

  SimulatedBucket(
      String name, RemoteCalls calls, RemoteWatches watches, Capabilities capabilities) {
    this.name = name;
    this.calls = calls;
    this.watches = watches;
    this.capabilities = capabilities;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public CompletionStage<Optional<Entry>> getAsync(String key, Consistency consistency) {
    Names.checkKey(key);
    return read(() -> "get " + key, bucket -> bucket.getAsync(key, consistency));
  }

  @Override
  public CompletionStage<Optional<Entry>> getRevisionAsync(String key, long revision) {
    Names.checkKey(key);
    return read(
        () -> "get " + key + "@" + revision, bucket -> bucket.getRevisionAsync(key, revision));
  }

  @Override
  public CompletionStage<Listing<String>> keysAsync(String... filters) {
    List.of(filters).forEach(Names::checkFilter);
    return read(() -> "keys " + List.of(filters), bucket -> bucket.keysAsync(filters));
  }

  @Override
  public CompletionStage<Listing<Entry>> historyAsync(String key) {
    Names.checkKey(key);
    return read(() -> "history " + key, bucket -> bucket.historyAsync(key));
  }

  @Override
  public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
    List.of(filters).forEach(Names::checkFilter);
    return read(() -> "entries " + List.of(filters), bucket -> bucket.entriesAsync(filters));
  }

  @Override
  public CompletionStage<Listing<RangeResult>> rangesAsync(List<KeyRange> ranges) {
    List<KeyRange> checked = KeyRange.checkAll(ranges);
    return read(() -> "ranges " + checked, bucket -> bucket.rangesAsync(checked));
  }

  @Override
  public CompletionStage<BucketStatus> statusAsync() {
    return read(() -> "status of " + name, Bucket::statusAsync);
  }

  @Override
  public CompletionStage<Long> putAsync(String key, Bytes value, WriteOptions options) {
    check(key, options);
    return write(
        options.put(key, value),
        () -> "put " + key,
        bucket -> bucket.putAsync(key, value, options));
  }

  @Override
  public CompletionStage<Long> createAsync(String key, Bytes value, WriteOptions options) {
    check(key, options);
    return write(
        options.put(key, value),
        () -> "create " + key,
        bucket -> bucket.createAsync(key, value, options));
  }

  @Override
  public CompletionStage<Long> updateAsync(
      String key, Bytes value, long expectedRevision, WriteOptions options) {
    check(key, options);
    return write(
        options.put(key, value),
        () -> "update " + key + " at " + expectedRevision,
        bucket -> bucket.updateAsync(key, value, expectedRevision, options));
  }

  @Override
  public CompletionStage<Result> keepAlive(List<Renewal> renewals, boolean urgent) {
    return write(
        () -> "keep " + renewals.stream().map(Renewal::lease).toList() + " alive",
        bucket -> ((LeaseKeeper) bucket).keepAlive(renewals, urgent));
  }

  @Override
  public boolean mayFailOver() {
    return true;
  }

  @Override
  public CompletionStage<Long> deleteAsync(String key) {
    Names.checkKey(key);
    return write(
        Operation.Delete.of(key), () -> "delete " + key, bucket -> bucket.deleteAsync(key));
  }

  @Override
  public CompletionStage<Long> deleteAsync(String key, long expectedRevision) {
    Names.checkKey(key);
    return write(
        Operation.Delete.of(key),
        () -> "delete " + key + " at " + expectedRevision,
        bucket -> bucket.deleteAsync(key, expectedRevision));
  }

  @Override
  public CompletionStage<Long> purgeAsync(String key) {
    Names.checkKey(key);
    return write(Operation.Purge.of(key), () -> "purge " + key, bucket -> bucket.purgeAsync(key));
  }

  @Override
  public CompletionStage<Long> purgeAsync(String key, long expectedRevision) {
    Names.checkKey(key);
    return write(
        Operation.Purge.of(key),
        () -> "purge " + key + " at " + expectedRevision,
        bucket -> bucket.purgeAsync(key, expectedRevision));
  }

  @Override
  public CompletionStage<Transaction.Result> commitAsync(Transaction transaction) {
    return calls.turns().write(transaction.operations(), () -> send(transaction));
  }

  @Override
  public <T> CompletionStage<T> inTurn(Function<WriteTurns.Committer, CompletionStage<T>> edit) {
    return calls.turns().edit(() -> edit.apply(this::send));
  }

  private CompletionStage<Transaction.Result> send(Transaction transaction) {
    if (!capabilities.transactions()) {
      return CompletableFuture.failedStage(lacking("transactions"));
    }
    return write(
        () -> "commit " + transaction.conditions() + " " + transaction.operations(),
        bucket -> bucket.commitAsync(transaction));
  }

  @Override
  public CompletionStage<Long> compactAsync(Duration olderThan, LongConsumer progress) {
    return write(() -> "compact " + name, bucket -> bucket.compactAsync(olderThan, progress));
  }

  @Override
  public Watch watch(WatchOptions options, WatchListener listener) {
    return watches.open(name, options, listener);
  }

  private void check(String key, WriteOptions options) {
    Names.checkKey(key);
    if (options.owner().isPresent() && !capabilities.ownedKeys()) {
      throw lacking("keys owned by a lease");
    }
    if (options.ttl().nanos() != 0 && capabilities.perKeyTtl() == TtlPrecision.NONE) {
      throw lacking("a time to live per key");
    }
  }

  private InvalidArgumentException lacking(String what) {
    return new InvalidArgumentException(capabilities.description() + " does not support " + what);
  }

  private <T> CompletionStage<T> read(
      Supplier<String> what, Function<Bucket, CompletionStage<T>> request) {
    return calls.call(Effect.READ, what, (session, id) -> session.onBucket(name, id, request));
  }

  private <T> CompletionStage<T> write(
      Operation operation, Supplier<String> what, Function<Bucket, CompletionStage<T>> request) {
    return calls.turns().write(List.of(operation), () -> write(what, request));
  }

  private <T> CompletionStage<T> write(
      Supplier<String> what, Function<Bucket, CompletionStage<T>> request) {
    return calls.call(Effect.WRITE, what, (session, id) -> session.onBucket(name, id, request));
  }
}
