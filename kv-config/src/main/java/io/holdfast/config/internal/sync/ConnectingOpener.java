package io.holdfast.config.internal.sync;

import io.holdfast.config.StoreConnector;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Printable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a store on demand and closes it with the view. The store reference is guarded by this
 * object; the lock is not held while connecting or closing.
 */
public final class ConnectingOpener implements BucketOpener {
  private final StoreConnector connector;
  private final String bucket;
  private final Executor threads;
  private @Nullable KeyValueStore store;
  private volatile @Nullable CompletableFuture<KeyValueStore> connecting;
  private boolean closed;

  /** Creates an opener; {@code threads} must tolerate a blocking connector. */
  public ConnectingOpener(StoreConnector connector, String bucket, Executor threads) {
    this.connector = connector;
    this.bucket = Names.checkBucket(bucket);
    this.threads = threads;
  }

  @Override
  public String name() {
    return bucket;
  }

  @Override
  public CompletionStage<Bucket> open() {
    CompletableFuture<KeyValueStore> running = connecting;
    return (running == null || running.isDone() ? startConnecting() : running)
        .thenCompose(opened -> opened.bucketAsync(bucket))
        .whenComplete((found, failure) -> forgetIfClosed(failure));
  }

  private CompletableFuture<KeyValueStore> startConnecting() {
    var connected = new CompletableFuture<KeyValueStore>();
    try {
      threads.execute(() -> connect(connected));
    } catch (RejectedExecutionException closed) {
      connected.completeExceptionally(
          new UnavailableException("cannot connect to the store: the scheduler is closed", closed));
    }
    connecting = connected;
    return connected;
  }

  @Override
  public Optional<KeyValueStore> store() {
    return Optional.ofNullable(currentStore());
  }

  private void connect(CompletableFuture<KeyValueStore> connected) {
    try {
      KeyValueStore currentStore = currentStore();
      connected.complete(currentStore == null ? retain(connector.connect()) : currentStore);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      connected.completeExceptionally(
          new UnavailableException("interrupted while connecting to the store", e));
    } catch (Throwable e) { // Includes Errors: the future must complete so that the view retries.
      connected.completeExceptionally(Printable.forFuture(e));
    }
  }

  private synchronized @Nullable KeyValueStore currentStore() {
    return store;
  }

  /** Retains a new store, or closes it if the view closed while connecting. */
  private KeyValueStore retain(KeyValueStore opened) {
    synchronized (this) {
      if (!closed) {
        store = opened;
        return opened;
      }
    }
    opened.close();
    throw new UnavailableException("the view of bucket '" + bucket + "' was closed");
  }

  /** Discards a closed store so that the next attempt reconnects. */
  private void forgetIfClosed(@Nullable Throwable failure) {
    if (failure != null && Waiting.causeOf(failure) instanceof StoreClosedException) {
      release(false);
    }
  }

  private void release(boolean permanently) {
    KeyValueStore old;
    synchronized (this) {
      old = store;
      store = null;
      closed |= permanently;
    }
    if (old != null) {
      old.close();
    }
  }

  @Override
  public void close() {
    release(true);
  }
}
