package io.holdfast.locks.simulation;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.support.ForwardingBucket;
import io.holdfast.simulation.support.ForwardingStore;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * A store that commits other transactions than those it is given, to plant a defect in a recipe.
 */
final class AlteredStore {
  private AlteredStore() {}

  static KeyValueStore of(KeyValueStore real, UnaryOperator<Transaction> alteration) {
    return new ForwardingStore(real, bucket -> altered(bucket, alteration));
  }

  /** Returns a store in which a create overwrites an existing key. */
  static KeyValueStore overwriting(KeyValueStore real) {
    return new ForwardingStore(real, AlteredStore::overwriting);
  }

  private static Bucket overwriting(Bucket real) {
    return new ForwardingBucket(real) {
      @Override
      public CompletionStage<Long> createAsync(String key, Bytes value, WriteOptions options) {
        return real.putAsync(key, value, options);
      }
    };
  }

  private static Bucket altered(Bucket real, UnaryOperator<Transaction> alteration) {
    return new ForwardingBucket(real) {
      @Override
      public CompletionStage<Transaction.Result> commitAsync(Transaction transaction) {
        return real.commitAsync(alteration.apply(transaction));
      }
    };
  }
}
