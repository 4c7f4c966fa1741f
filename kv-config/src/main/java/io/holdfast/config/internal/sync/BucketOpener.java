package io.holdfast.config.internal.sync;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Supplies the bucket of a view. Thread-safe. */
public interface BucketOpener {
  /** Returns the bucket's name. */
  String name();

  /** Opens the bucket. Called again after a failure, or when an earlier call takes too long. */
  CompletionStage<Bucket> open();

  /** Returns the bucket's store, or empty if it is unknown or not connected. */
  Optional<KeyValueStore> store();

  /** Releases any resources that this opener created. Idempotent. */
  void close();

  /** Returns an opener for a bucket that is already open. */
  static BucketOpener of(Bucket bucket) {
    return new BucketOpener() {
      @Override
      public String name() {
        return bucket.name();
      }

      @Override
      public CompletionStage<Bucket> open() {
        return CompletableFuture.completedFuture(bucket);
      }

      @Override
      public Optional<KeyValueStore> store() {
        return Optional.empty();
      }

      @Override
      public void close() {}
    };
  }

  /** Returns an opener for a bucket in a store that the caller owns. */
  static BucketOpener of(KeyValueStore store, String bucket) {
    Names.checkBucket(bucket);
    return new BucketOpener() {
      @Override
      public String name() {
        return bucket;
      }

      @Override
      public CompletionStage<Bucket> open() {
        return store.bucketAsync(bucket);
      }

      @Override
      public Optional<KeyValueStore> store() {
        return Optional.of(store);
      }

      @Override
      public void close() {}
    };
  }
}
