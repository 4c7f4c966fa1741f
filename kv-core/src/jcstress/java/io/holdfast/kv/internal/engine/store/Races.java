package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.Scheduler;
import java.util.concurrent.CompletionStage;

/** Set-up and outcomes for races on one bucket. */
final class Races {
  private Races() {}

  static Bucket newBucket(Scheduler scheduler) {
    return join(InMemoryStore.open(scheduler).createBucketAsync(BucketConfig.of("b")));
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Returns the revision of a write, or "refused" if it failed with {@code refusal}. */
  static String outcome(CompletionStage<Long> write, Class<? extends HoldfastException> refusal) {
    return join(
        write.handle((revision, failure) -> {
          if (failure == null) {
            return revision.toString();
          }
          return refusal.isInstance(Waiting.causeOf(failure)) ? "refused" : failure.toString();
        }));
  }

  static String value(Bucket bucket, String key) {
    return join(bucket.getAsync(key)).map(entry -> entry.value().utf8()).orElse("absent");
  }
}
