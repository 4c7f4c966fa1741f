package io.holdfast.simulation.support;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.KeyValueStore;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Forwards to another store, so that a test overrides only what it changes. Default methods are not
 * forwarded, so that they cannot bypass an override.
 */
public class ForwardingStore implements KeyValueStore {
  private final KeyValueStore target;
  private final UnaryOperator<Bucket> wrapper;

  protected ForwardingStore(KeyValueStore target) {
    this(target, UnaryOperator.identity());
  }

  /** Applies {@code wrapper} to each bucket that the store returns. */
  public ForwardingStore(KeyValueStore target, UnaryOperator<Bucket> wrapper) {
    this.target = target;
    this.wrapper = wrapper;
  }

  /** Sends a request to the target. Every asynchronous method calls this. */
  protected <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
    return request.get();
  }

  @Override
  public CompletionStage<Bucket> createBucketAsync(BucketConfig config) {
    return send(() -> target.createBucketAsync(config).thenApply(wrapper));
  }

  @Override
  public CompletionStage<Bucket> bucketAsync(String name) {
    return send(() -> target.bucketAsync(name).thenApply(wrapper));
  }

  @Override
  public CompletionStage<Bucket> updateBucketAsync(BucketConfig config) {
    return send(() -> target.updateBucketAsync(config).thenApply(wrapper));
  }

  @Override
  public CompletionStage<Boolean> deleteBucketAsync(String name) {
    return send(() -> target.deleteBucketAsync(name));
  }

  @Override
  public CompletionStage<List<BucketStatus>> bucketsAsync() {
    return send(target::bucketsAsync);
  }

  @Override
  public Capabilities capabilities() {
    return target.capabilities();
  }

  @Override
  public void close() {
    target.close();
  }
}
