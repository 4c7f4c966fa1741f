package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.internal.time.Backoff;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * A store whose first connection is still being retried. Calls fail as unavailable until it
 * succeeds, and are forwarded from then on.
 *
 * <p>Thread-safe: {@link #close} only interrupts the connecting thread and completes a future, and
 * whichever side loses the race for that future closes the connection.
 */
public final class DeferredStore implements KeyValueStore {
  private static final Log log = Log.of(DeferredStore.class);

  private final ConnectionSettings settings;
  private final CompletableFuture<Optional<KeyValueStore>> connected = new CompletableFuture<>();
  private final Thread thread;
  private volatile String problem;

  private DeferredStore(
      ConnectionSettings settings, Callable<KeyValueStore> connector, String problem) {
    this.settings = settings;
    this.problem = problem;
    this.thread =
        DaemonThreads.create(
            settings.options().connectionName() + "-connect", () -> retry(connector));
  }

  /** Starts retrying {@code connector}, whose first attempt ended with {@code failure}. */
  public static KeyValueStore start(
      ConnectionSettings settings, Callable<KeyValueStore> connector, Exception failure) {
    log.warn("Cannot connect, will keep retrying: {}", failure.getMessage());
    var store = new DeferredStore(settings, connector, String.valueOf(failure.getMessage()));
    store.thread.start();
    return store;
  }

  private void retry(Callable<KeyValueStore> connector) {
    var backoff =
        new Backoff(
            settings.options().firstBackoff(),
            settings.options().longestBackoff(),
            ThreadLocalRandom.current());
    while (!connected.isDone()) {
      try {
        Thread.sleep(backoff.next().toMillis());
        KeyValueStore store = connector.call();
        if (!connected.complete(Optional.of(store))) {
          store.close();
        }
      } catch (InterruptedException closed) {
        return;
      } catch (Exception e) {
        String reason = String.valueOf(e.getMessage());
        if (!reason.equals(problem) && !connected.isDone()) {
          problem = reason;
          log.warn("Cannot connect, will keep retrying: {}", reason);
        }
      }
    }
  }

  private <T> CompletionStage<T> forward(Function<KeyValueStore, CompletionStage<T>> call) {
    if (!connected.isDone()) {
      return CompletableFuture.failedFuture(
          new UnavailableException("not connected yet: " + problem));
    }
    return connected
        .join()
        .map(call)
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new StoreClosedException(
                    "the store for " + settings.redactedUrls() + " is closed")));
  }

  @Override
  public CompletionStage<Bucket> createBucketAsync(BucketConfig config) {
    return forward(store -> store.createBucketAsync(config));
  }

  @Override
  public CompletionStage<Bucket> bucketAsync(String name) {
    Names.checkBucket(name);
    return forward(store -> store.bucketAsync(name));
  }

  @Override
  public CompletionStage<Bucket> updateBucketAsync(BucketConfig config) {
    return forward(store -> store.updateBucketAsync(config));
  }

  @Override
  public CompletionStage<Boolean> deleteBucketAsync(String name) {
    Names.checkBucket(name);
    return forward(store -> store.deleteBucketAsync(name));
  }

  @Override
  public CompletionStage<List<BucketStatus>> bucketsAsync() {
    return forward(KeyValueStore::bucketsAsync);
  }

  @Override
  public Capabilities capabilities() {
    return connected
        .getNow(Optional.empty())
        .map(KeyValueStore::capabilities)
        .orElseGet(() ->
            new Capabilities(
                "server at " + settings.redactedUrls() + ", not connected yet",
                true,
                true,
                TtlPrecision.MILLIS,
                Durability.UNKNOWN));
  }

  @Override
  public void close() {
    connected.complete(Optional.empty());
    thread.interrupt();
    connected.join().ifPresent(KeyValueStore::close);
  }
}
