package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The result of an asynchronous call. If the calling thread waits for it, that thread does what a
 * blocking call does after the grant. Thread-safe: other threads use it as a plain future.
 *
 * @param <T> the result type: a hold, or an optional one
 */
public final class AwaitedGrant<T> extends CompletableFuture<T> {
  private final Thread caller = Thread.currentThread();
  private final Consumer<T> enter;

  /** Confined to the caller's thread. */
  private boolean entered;

  private AwaitedGrant(Consumer<T> enter) {
    this.enter = enter;
  }

  /** Returns the call itself if its thread has nothing to read again. */
  public static <T> CompletableFuture<T> of(
      HoldRegistry client,
      CompletableFuture<T> call,
      Consumer<T> enter,
      Consumer<T> releaseUnclaimed) {
    if (!DeferredRelease.transactions(client).hasEntities()) {
      return call;
    }
    var result = new AwaitedGrant<T>(enter);
    Futures.whenDone(result, () -> call.cancel(false));
    var _ =
        call.whenComplete((granted, error) -> {
          if (error != null) {
            result.completeExceptionally(error);
          } else if (!result.complete(granted)) {
            releaseUnclaimed.accept(granted);
          }
        });
    return result;
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    return received(super.get());
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return received(super.get(timeout, unit));
  }

  @Override
  public T join() {
    return received(super.join());
  }

  private T received(T granted) {
    if (caller.equals(Thread.currentThread()) && !entered) {
      entered = true;
      enter.accept(granted);
    }
    return granted;
  }
}
