package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Writes the settings of a simulated world, bypassing its network faults. */
final class SettingsWriter {
  static final String BUCKET = "settings";

  private final SimulatedWorld world;
  private final Bucket bucket;

  SettingsWriter(SimulatedWorld world) {
    this.world = world;
    this.bucket = get(world.server().store().createBucketAsync(BucketConfig.of(BUCKET)));
  }

  Bucket bucket() {
    return bucket;
  }

  <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(world.time(), stage, Duration.ofMinutes(5));
  }

  /** Commits {@code edit}. */
  void commit(ConfigEdit edit) {
    done(edit::commitAsync);
  }

  /** Returns the result of {@code step}, retrying while the log has no leader. */
  <T> T done(Supplier<CompletionStage<T>> step) {
    for (int attempt = 1; ; attempt++) {
      try {
        return get(step.get());
      } catch (CompletionException e) {
        assertTrue(
            Waiting.causeOf(e) instanceof UnavailableException && attempt < 100,
            () -> "not written: " + e.getCause());
        world.time().advance(Duration.ofMillis(100));
      }
    }
  }

  void write(String key, String value) {
    get(bucket.putAsync(key, Bytes.utf8(value), WriteOptions.DEFAULT));
  }
}
