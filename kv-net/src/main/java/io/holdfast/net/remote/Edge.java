package io.holdfast.net.remote;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Adapts internal futures for API callers, so that they fail only with an unwrapped {@code HoldfastException}.
 */
final class Edge {
  private Edge() {}

  static <T> CompletionStage<T> of(CompletionStage<T> inner) {
    var outer = new CompletableFuture<T>();
    inner.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            outer.complete(value);
          } else {
            outer.completeExceptionally(Failures.ours(failure));
          }
        });
    return outer;
  }
}
