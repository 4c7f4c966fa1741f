package io.holdfast.cli.faults;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.history.Op.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Calls of the toolkit's own client, which repeats what it safely can. */
final class HoldfastCalls implements MixStore {
  private final KeyValueStore store;
  private final Bucket bucket;

  private HoldfastCalls(KeyValueStore store, Bucket bucket) {
    this.store = store;
    this.bucket = bucket;
  }

  static HoldfastCalls on(List<String> urls, String bucket)
      throws IOException, InterruptedException {
    RemoteOptions options =
        RemoteOptions.to(urls.toArray(String[]::new))
            .connectTimeout(Duration.ofSeconds(1))
            .requestTimeout(Duration.ofSeconds(2))
            .attemptTimeout(Duration.ofMillis(500))
            .build();
    KeyValueStore store =
        Insist.on("connecting to " + urls, () -> tried(() -> RemoteStore.connect(options)));
    return new HoldfastCalls(
        store, Insist.on("finding " + bucket, () -> tried(() -> store.bucket(bucket))));
  }

  @FunctionalInterface
  private interface Step<T> {
    T make() throws InterruptedException;
  }

  private static <T> T tried(Step<T> step) throws IOException, InterruptedException {
    try {
      return step.make();
    } catch (HoldfastException notYet) {
      throw new IOException(notYet);
    }
  }

  /** By the contract of {@link HoldfastException}, only one exception means an unknown outcome. */
  private static <T> T told(Step<T> step) throws ToldException, InterruptedException {
    try {
      return step.make();
    } catch (IndeterminateException unknown) {
      throw new ToldException(Outcome.UNKNOWN, unknown);
    } catch (HoldfastException refused) {
      throw new ToldException(Outcome.FAIL, refused);
    }
  }

  @Override
  public @Nullable Found get(String key) throws ToldException, InterruptedException {
    return told(() -> bucket.get(key))
        .map(entry -> new Found(entry.value().utf8(), entry.revision()))
        .orElse(null);
  }

  @Override
  public long put(String key, String value) throws ToldException, InterruptedException {
    return told(() -> bucket.put(key, value));
  }

  @Override
  public long create(String key, String value) throws ToldException, InterruptedException {
    return told(() -> bucket.create(key, Bytes.utf8(value)));
  }

  @Override
  public long update(String key, String value, long expected)
      throws ToldException, InterruptedException {
    return told(() -> bucket.update(key, Bytes.utf8(value), expected));
  }

  @Override
  public long delete(String key) throws ToldException, InterruptedException {
    return told(() -> bucket.delete(key));
  }

  @Override
  public void close() {
    store.close();
  }
}
