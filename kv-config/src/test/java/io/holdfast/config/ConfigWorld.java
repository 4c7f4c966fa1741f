package io.holdfast.config;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** An in-memory bucket in virtual time, with helpers for tests. */
final class ConfigWorld {
  static final String BUCKET = "settings";

  final VirtualScheduler time = new VirtualScheduler(6);
  final KeyValueStore store = InMemoryStore.open(time);
  final Bucket bucket =
      get(store.createBucketAsync(BucketConfig.builder(BUCKET).history(10).build()));

  <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(1));
  }

  /** Delivers all pending events. */
  void settle() {
    time.advance(Duration.ofMillis(10));
  }

  long put(String key, String value) {
    long revision = get(bucket.putAsync(key, Bytes.utf8(value), WriteOptions.DEFAULT));
    settle();
    return revision;
  }

  void delete(String key) {
    get(bucket.deleteAsync(key));
    settle();
  }

  /** Writes all keys in one transaction. */
  void putAll(String... keysAndValues) {
    var all = Transaction.always();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      all.then(Operation.Put.of(keysAndValues[i], Bytes.utf8(keysAndValues[i + 1])));
    }
    get(bucket.commitAsync(all.build()));
    settle();
  }

  /** Reads do not wait, because nothing runs while they do. */
  ConfigOptions options() {
    return ConfigOptions.on(time).loadTimeout(Duration.ZERO);
  }

  /** Returns a view that has loaded the bucket. */
  ConfigView view() {
    return ready(ConfigView.on(bucket, options()));
  }

  ConfigView ready(ConfigView view) {
    get(view.readyAsync(Duration.ofSeconds(30)));
    return view;
  }
}
