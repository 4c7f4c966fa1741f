package io.holdfast.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Gives contract tests access to the store under test. */
public interface StoreAccess {
  /** The timeout for expected events. It is generous because only failing tests reach it. */
  Duration PATIENCE = Duration.ofSeconds(30);

  /** Returns the store under test. */
  KeyValueStore store();

  /** Returns the in-process store that holds the state, for administrative commands. */
  LocalStore local();

  /** Returns this test's bucket, which has a history of 5. */
  Bucket bucket();

  /** Returns a unique bucket name. */
  String newName();

  /** Returns the store's clock. */
  Clock clock();

  /** Advances the store's clock by at least {@code time}. */
  void advance(Duration time);

  /** Waits for a stage with a timeout, and rethrows its failure. */
  <T> T await(CompletionStage<T> stage);

  /** Skips the test if the store has no transactions. */
  default void assumeTransactions() {
    assumeTrue(store().capabilities().transactions(), "the store has no transactions");
  }

  /** Creates another bucket for this test. */
  default Bucket newBucket(UnaryOperator<BucketConfig.Builder> settings) {
    return await(
        store().createBucketAsync(settings.apply(BucketConfig.builder(newName())).build()));
  }

  /** Puts text into the test's bucket. */
  default long put(String key, String value) {
    return put(bucket(), key, value);
  }

  /** Puts text. */
  default long put(Bucket bucket, String key, String value) {
    return await(bucket.putAsync(key, Bytes.utf8(value), WriteOptions.DEFAULT));
  }

  /** Returns a value of the test's bucket as text, or "-" if it is absent. */
  default String text(String key) {
    return text(bucket(), key);
  }

  /** Returns a value as text, or "-" if it is absent. */
  default String text(Bucket bucket, String key) {
    Optional<Entry> found = await(bucket.getAsync(key));
    return found.map(entry -> entry.value().utf8()).orElse("-");
  }

  /** Returns a key's history in the format of {@link #inShort}. */
  default List<String> history(Bucket bucket, String key) {
    return await(bucket.historyAsync(key)).items().stream().map(StoreAccess::inShort).toList();
  }

  /** Formats an entry as {@code key=value@revision}, with a marker's kind in place of the value. */
  static String inShort(Entry entry) {
    return entry.key()
        + "="
        + (entry.isMarker() ? entry.kind() : entry.value().utf8())
        + "@"
        + entry.revision();
  }

  /** Asserts that a call fails, synchronously or through its stage, and returns the exception. */
  default <X extends HoldfastException> X refused(
      Class<X> kind, Supplier<? extends CompletionStage<?>> call) {
    return assertThrows(kind, () -> await(call.get()));
  }

  /** Waits with a timeout until a condition is true. */
  default void eventually(String what, BooleanSupplier holds) {
    long begin = clock().nanos();
    while (!holds.getAsBoolean()) {
      if (clock().nanos() - begin > PATIENCE.toNanos()) {
        fail(what + ": did not happen within " + PATIENCE);
      }
      advance(Duration.ofMillis(20));
    }
  }
}
