package io.holdfast.locks.internal.session;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Tracks futures that have no deadline and fails them when the client closes, because retries stop
 * then. Thread-safe: a future is added before the closed flag is checked.
 */
public final class PendingFutures {
  /** Keyed by identity, because futures do not define equality. */
  private final Map<Object, CompletableFuture<?>> open = new ConcurrentHashMap<>();

  /** Futures that end by themselves when the client closes, but not after an error. */
  private final Map<Object, CompletableFuture<?>> tracked = new ConcurrentHashMap<>();

  private volatile boolean ended;

  /** Returns {@code future}, which {@link #failAll} now covers too. */
  public <T> CompletableFuture<T> track(CompletableFuture<T> future) {
    var key = new Object();
    tracked.put(key, future);
    var _ = future.whenComplete((value, error) -> tracked.remove(key));
    return future;
  }

  /** Fails the present futures on {@code threads}, because an error may have ended their work. */
  void failAll(Throwable error, Executor threads) {
    var present = Stream.concat(open.values().stream(), tracked.values().stream()).toList();
    threads.execute(() -> present.forEach(future -> future.completeExceptionally(error)));
  }

  public <T> CompletableFuture<T> create() {
    var promise = new CompletableFuture<T>();
    var key = new Object();
    open.put(key, promise);
    var _ = promise.whenComplete((value, error) -> open.remove(key));
    if (ended) {
      promise.completeExceptionally(new UnavailableException("the lock client is closed"));
    }
    return promise;
  }

  /** Fails all open futures. Dependent stages run on this thread and may block. */
  public void end() {
    ended = true;
    List.copyOf(open.values())
        .forEach(promise ->
            promise.completeExceptionally(
                new IndeterminateException(
                    "the lock client was closed before the store had answered")));
  }
}
