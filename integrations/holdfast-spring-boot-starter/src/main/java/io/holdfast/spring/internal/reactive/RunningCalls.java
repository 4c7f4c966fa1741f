package io.holdfast.spring.internal.reactive;

import java.util.concurrent.CompletableFuture;

/**
 * Counts the annotated methods that run within a transaction, so that its cancellation can wait for
 * them. Thread-safe.
 */
final class RunningCalls {
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private int running;
  private boolean closing;

  /** Returns false once the cancellation no longer waits. */
  synchronized boolean tryEnter() {
    if (closing && running == 0) {
      return false;
    }
    running++;
    return true;
  }

  void exit() {
    update(-1, false);
  }

  /** Returns a future that completes when no call is running, and none can start. */
  CompletableFuture<Void> close() {
    update(0, true);
    return closed;
  }

  private void update(int change, boolean close) {
    synchronized (this) {
      running += change;
      closing |= close;
      if (!closing || running > 0) {
        return;
      }
    }
    closed.complete(null);
  }
}
