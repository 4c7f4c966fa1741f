package io.holdfast.simulation.support;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Forwards to another bucket, so that a test overrides only what it changes.
 *
 * <p>Blocking methods, shorter overloads and {@link #direct} are not forwarded, so that they cannot
 * bypass an override. Digests, ranges and compaction are, because stores implement them natively.
 */
public abstract class ForwardingBucket implements Bucket {
  private final Supplier<Bucket> target;

  protected ForwardingBucket(Bucket target) {
    this(() -> target);
  }

  /** Reads {@code target} at each call, so that a test can replace the bucket. */
  protected ForwardingBucket(Supplier<Bucket> target) {
    this.target = target;
  }

  @Override
  public String name() {
    return target.get().name();
  }

  @Override
  public CompletionStage<Optional<Entry>> getAsync(String key, Consistency consistency) {
    return target.get().getAsync(key, consistency);
  }

  @Override
  public CompletionStage<Optional<Entry>> getRevisionAsync(String key, long revision) {
    return target.get().getRevisionAsync(key, revision);
  }

  @Override
  public CompletionStage<Listing<String>> keysAsync(String... filters) {
    return target.get().keysAsync(filters);
  }

  @Override
  public CompletionStage<Listing<Entry>> historyAsync(String key) {
    return target.get().historyAsync(key);
  }

  @Override
  public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
    return target.get().entriesAsync(filters);
  }

  @Override
  public CompletionStage<ListingDigest> digestAsync(String... filters) {
    return target.get().digestAsync(filters);
  }

  @Override
  public CompletionStage<Listing<RangeResult>> rangesAsync(List<KeyRange> ranges) {
    return target.get().rangesAsync(ranges);
  }

  @Override
  public CompletionStage<BucketStatus> statusAsync() {
    return target.get().statusAsync();
  }

  @Override
  public CompletionStage<Long> putAsync(String key, Bytes value, WriteOptions options) {
    return target.get().putAsync(key, value, options);
  }

  @Override
  public CompletionStage<Long> createAsync(String key, Bytes value, WriteOptions options) {
    return target.get().createAsync(key, value, options);
  }

  @Override
  public CompletionStage<Long> updateAsync(
      String key, Bytes value, long revision, WriteOptions options) {
    return target.get().updateAsync(key, value, revision, options);
  }

  @Override
  public CompletionStage<Long> deleteAsync(String key) {
    return target.get().deleteAsync(key);
  }

  @Override
  public CompletionStage<Long> deleteAsync(String key, long expectedRevision) {
    return target.get().deleteAsync(key, expectedRevision);
  }

  @Override
  public CompletionStage<Long> purgeAsync(String key) {
    return target.get().purgeAsync(key);
  }

  @Override
  public CompletionStage<Long> purgeAsync(String key, long expectedRevision) {
    return target.get().purgeAsync(key, expectedRevision);
  }

  @Override
  public CompletionStage<Transaction.Result> commitAsync(Transaction transaction) {
    return target.get().commitAsync(transaction);
  }

  @Override
  public CompletionStage<Long> compactAsync(Duration olderThan, LongConsumer progress) {
    return target.get().compactAsync(olderThan, progress);
  }

  @Override
  public Watch watch(WatchOptions options, WatchListener listener) {
    return target.get().watch(options, listener);
  }
}
