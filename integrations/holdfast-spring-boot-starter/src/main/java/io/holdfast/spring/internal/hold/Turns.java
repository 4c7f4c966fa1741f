package io.holdfast.spring.internal.hold;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Orders concurrent calls that would share one hold, such as the branches of a {@code flatMap}.
 * Thread-safe.
 */
public final class Turns {
  private final Map<Grant.Key, CompletableFuture<Void>> last = new HashMap<>();

  /** Queues a call, and returns a future that completes when all earlier ones have ended. */
  public synchronized CompletableFuture<Void> take(Grant.Key key, CompletableFuture<Void> ended) {
    CompletableFuture<Void> earlier =
        last.getOrDefault(key, CompletableFuture.completedFuture(null));
    last.put(key, CompletableFuture.allOf(earlier, ended));
    return earlier.copy();
  }
}
