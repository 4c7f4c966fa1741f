package io.holdfast.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A collection of buckets, held in memory, on local disk, in a cluster or on a remote server.
 * Thread-safe. {@link Bucket} describes the threading and exceptions common to all operations. A
 * bucket name consists of letters, digits, {@code _} and {@code -}.
 */
public interface KeyValueStore extends AutoCloseable {
  /**
   * Creates a bucket asynchronously. Fails with {@link AlreadyExistsException} if it exists with a
   * different configuration.
   *
   * @param config the configuration
   * @return the new bucket, or the existing one if its configuration is equal
   */
  CompletionStage<Bucket> createBucketAsync(BucketConfig config);

  /**
   * Opens a bucket asynchronously. Fails with {@link NotFoundException} if it does not exist.
   *
   * @param name the bucket name
   * @return the bucket
   */
  CompletionStage<Bucket> bucketAsync(String name);

  /**
   * Reconfigures a bucket asynchronously. Lower limits apply immediately. Fails with {@link
   * NotFoundException} if the bucket does not exist, or {@link InvalidArgumentException} if an
   * immutable setting would change.
   *
   * @param config the new configuration
   * @return the bucket
   */
  CompletionStage<Bucket> updateBucketAsync(BucketConfig config);

  /**
   * Deletes a bucket and its contents asynchronously. Its watches end with {@link
   * NotFoundException}.
   *
   * @param name the bucket name
   * @return whether the bucket existed
   */
  CompletionStage<Boolean> deleteBucketAsync(String name);

  /**
   * Lists all buckets asynchronously.
   *
   * @return the status of each bucket, sorted by name
   */
  CompletionStage<List<BucketStatus>> bucketsAsync();

  /** Returns the features that this store supports, without a network request. */
  Capabilities capabilities();

  /**
   * Creates a bucket.
   *
   * @param config the configuration
   * @return the new bucket, or the existing one if its configuration is equal
   * @throws AlreadyExistsException if the bucket exists with a different configuration
   * @throws InterruptedException if interrupted while waiting
   */
  default Bucket createBucket(BucketConfig config) throws InterruptedException {
    return Waiting.on(createBucketAsync(config));
  }

  /**
   * Opens an existing bucket.
   *
   * @param name the bucket name
   * @return the bucket
   * @throws NotFoundException if the bucket does not exist
   * @throws InterruptedException if interrupted while waiting
   */
  default Bucket bucket(String name) throws InterruptedException {
    return Waiting.on(bucketAsync(name));
  }

  /**
   * Opens a bucket asynchronously, creating it if necessary; see {@link #openOrCreateBucket}.
   *
   * @param config the name, and the configuration for a new bucket
   * @return the bucket
   */
  default CompletionStage<Bucket> openOrCreateBucketAsync(BucketConfig config) {
    var result = new CompletableFuture<Bucket>();
    bucketAsync(config.name())
        .exceptionallyCompose(failure ->
            Waiting.causeOf(failure) instanceof NotFoundException
                ? createBucketAsync(config)
                : CompletableFuture.failedStage(failure))
        .exceptionallyCompose(failure ->
            Waiting.causeOf(failure) instanceof AlreadyExistsException
                ? bucketAsync(config.name())
                : CompletableFuture.failedStage(failure))
        .whenComplete((bucket, failure) -> {
          if (failure == null) {
            result.complete(bucket);
          } else {
            result.completeExceptionally(Waiting.causeOf(failure));
          }
        });
    return result;
  }

  /**
   * Opens a bucket, creating it if necessary. An existing bucket keeps its configuration.
   *
   * @param config the name, and the configuration for a new bucket
   * @return the bucket
   * @throws InterruptedException if interrupted while waiting
   */
  default Bucket openOrCreateBucket(BucketConfig config) throws InterruptedException {
    return Waiting.on(openOrCreateBucketAsync(config));
  }

  /**
   * Reconfigures a bucket. Lower limits apply immediately.
   *
   * <p>On NATS, stream settings that Holdfast does not know are kept, unless the user may not read
   * the stream's info.
   *
   * @param config the new configuration
   * @return the bucket
   * @throws NotFoundException if the bucket does not exist
   * @throws InvalidArgumentException if an immutable setting would change
   * @throws InterruptedException if interrupted while waiting
   */
  default Bucket updateBucket(BucketConfig config) throws InterruptedException {
    return Waiting.on(updateBucketAsync(config));
  }

  /**
   * Deletes a bucket and its contents. Its watches end with {@link NotFoundException}.
   *
   * @param name the bucket name
   * @return whether the bucket existed
   * @throws InterruptedException if interrupted while waiting
   */
  default boolean deleteBucket(String name) throws InterruptedException {
    return Waiting.on(deleteBucketAsync(name));
  }

  /**
   * Lists all buckets.
   *
   * @return the status of each bucket, sorted by name
   * @throws InterruptedException if interrupted while waiting
   */
  default List<BucketStatus> buckets() throws InterruptedException {
    return Waiting.on(bucketsAsync());
  }

  /**
   * Stops all watches and releases all resources, in bounded time. Pending operations fail with
   * {@link UnavailableException} or {@link IndeterminateException}. Idempotent.
   */
  @Override
  void close();
}
