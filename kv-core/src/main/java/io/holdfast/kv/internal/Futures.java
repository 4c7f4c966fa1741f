package io.holdfast.kv.internal;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Printable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Connects futures. */
public final class Futures {
  private Futures() {}

  /** Completes {@code target} with the failure if there is one, and otherwise with the value. */
  public static <T extends @Nullable Object> void settle(
      CompletableFuture<T> target, T value, @Nullable Throwable failure) {
    if (failure == null) {
      target.complete(value);
    } else {
      target.completeExceptionally(Waiting.causeOf(failure));
    }
  }

  /** Completes {@code target} as {@code source} completes. */
  public static <T extends @Nullable Object> void forward(
      CompletionStage<? extends T> source, CompletableFuture<T> target) {
    var _ = source.whenComplete((value, failure) -> settle(target, value, failure));
  }

  /** Returns a copy of an application's stage whose failure later stages can print. */
  public static <T extends @Nullable Object> CompletionStage<T> printable(
      CompletionStage<T> stage) {
    var copy = new CompletableFuture<T>();
    var _ =
        stage.handle((value, failure) ->
            failure == null
                ? copy.complete(value)
                : copy.completeExceptionally(Printable.forFuture(failure)));
    return copy;
  }

  /** Runs {@code action} when {@code stage} completes, normally or not. */
  public static void whenDone(CompletionStage<?> stage, Runnable action) {
    var _ = stage.whenComplete((value, failure) -> action.run());
  }
}
