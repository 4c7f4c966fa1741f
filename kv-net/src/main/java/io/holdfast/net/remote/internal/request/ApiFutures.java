package io.holdfast.net.remote.internal.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Adapts internal futures for API callers, so that they fail only with an unwrapped {@code
 * HoldfastException}.
 */
public final class ApiFutures {
  private ApiFutures() {}

  public static <T> CompletionStage<T> of(CompletionStage<T> inner) {
    var outer = new CompletableFuture<T>();
    inner.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            outer.complete(value);
          } else {
            outer.completeExceptionally(Failures.translate(failure));
          }
        });
    return outer;
  }
}
