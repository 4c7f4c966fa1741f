package io.holdfast.raft.internal.engine.jraft;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets read rounds wait until a log index is applied. Thread-safe: a waiter is queued before it
 * reads the index, and the index is set before the queue is read, so no wakeup is lost.
 */
final class ApplyWaits {
  private record Wait(long index, CompletableFuture<Void> done) {}

  private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
  private final AtomicLong applied = new AtomicLong();

  boolean isApplied(long index) {
    return index <= applied.get();
  }

  /** The caller bounds the wait by completing the result, which also removes it from the queue. */
  CompletableFuture<Void> await(long index) {
    var wait = new Wait(index, new CompletableFuture<>());
    waits.add(wait);
    var _ = wait.done().whenComplete((done, failure) -> waits.remove(wait));
    if (isApplied(index)) {
      wait.done().complete(null);
    }
    return wait.done();
  }

  void applied(long index) {
    applied.accumulateAndGet(index, Math::max);
    for (Wait wait : waits) {
      if (wait.index() <= index) {
        wait.done().complete(null);
      }
    }
  }
}
