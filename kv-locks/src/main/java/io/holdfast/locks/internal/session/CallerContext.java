package io.holdfast.locks.internal.session;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.LocksOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Propagates the calling thread's context to callbacks.
 *
 * @param wrapper see {@link LocksOptions#context}
 */
public record CallerContext(UnaryOperator<Runnable> wrapper) {
  private static final Log log = Log.of(CallerContext.class);

  /** Propagates nothing. */
  public static final CallerContext NONE = new CallerContext(UnaryOperator.identity());

  /** Returns the context that a client with these options propagates. */
  public static CallerContext of(LocksOptions options) {
    return new CallerContext(options.contextWrapper());
  }

  /** Wraps a consumer, which must not be called concurrently. */
  public <T> Consumer<T> around(Consumer<T> receiver) {
    if (equals(NONE)) {
      return receiver;
    }
    var next = new AtomicReference<T>();
    var begun = new AtomicBoolean();
    Runnable receiving =
        wrapper.apply(() -> {
          begun.set(true);
          receiver.accept(next.get());
        });
    return value -> {
      next.set(value);
      begun.set(false);
      try {
        receiving.run();
      } catch (RuntimeException | Error e) {
        if (begun.get()) {
          throw e;
        }
        // The callback must run even if the wrapper fails.
        log.warn(
            "The context wrapper failed; running the callback without the caller's context", e);
        receiver.accept(value);
      }
    };
  }

  /** Wraps an executor that receives one task at a time. */
  Executor running(Executor executor) {
    if (equals(NONE)) {
      return executor;
    }
    Consumer<Runnable> running = around(Runnable::run);
    return task -> executor.execute(() -> running.accept(task));
  }

  /** Wraps the dependents of a stage. */
  public <T> CompletionStage<T> around(CompletionStage<T> stage) {
    return equals(NONE) ? stage : around(stage.toCompletableFuture()).minimalCompletionStage();
  }

  /** Wraps the dependents of a future. Cancellation is not propagated. */
  public <T> CompletableFuture<T> around(CompletableFuture<T> future) {
    if (equals(NONE) || future.isDone()) {
      return future;
    }
    var result = new CompletableFuture<T>();
    Consumer<Runnable> running;
    try {
      running = around(Runnable::run);
    } catch (RuntimeException e) {
      // The operation has started, and may be a close on a thread that has no context.
      log.debug("The context wrapper failed; completing without the caller's context", e);
      return future;
    }
    var _ =
        future.whenComplete((value, error) ->
            running.accept(() -> {
              if (error == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(error);
              }
            }));
    return result;
  }
}
