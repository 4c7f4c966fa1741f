package io.holdfast.raft;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes access to the state machine. The apply thread holds the lock for each entry. A query runs between entries: on the caller's thread if the lock is free, otherwise on the thread that holds it. Queries need no log entry or thread wakeup. <p>Thread-safe. The queue is rechecked after every unlock, so no query is missed.
 */
final class ApplyTurn {
  private final ReentrantLock turn = new ReentrantLock();
  private final Queue<Look<?>> looks = new ConcurrentLinkedQueue<>();

  /**
 * Runs a step on the apply thread, waiting briefly for any running query.
 */
  <T extends @Nullable Object> T apply(Supplier<T> step) {
    var seen = new ArrayDeque<Look<?>>();
    turn.lock();
    try {
      return step.get();
    } finally {
      // Run queued queries even if the step threw, since no other thread will.
      lookAround(seen);
      turn.unlock();
      seen.forEach(Look::answer);
      drain();
    }
  }

  /**
 * Runs a query between two steps.
 */
  <T> CompletableFuture<T> look(Supplier<T> look) {
    var asked = new Look<>(look);
    looks.add(asked);
    drain();
    return asked.answer;
  }

  private void drain() {
    // A reentrant query is deferred to the end of the current step.
    while (!looks.isEmpty() && !turn.isHeldByCurrentThread() && turn.tryLock()) {
      var seen = new ArrayDeque<Look<?>>();
      try {
        lookAround(seen);
      } finally {
        turn.unlock();
      }
      seen.forEach(Look::answer);
    }
  }

  private void lookAround(Queue<Look<?>> seen) {
    for (Look<?> next = looks.poll(); next != null; next = looks.poll()) {
      next.run();
      seen.add(next);
    }
  }

  /**
 * A query whose future is completed after the lock is released.
 */
  private static final class Look<T> {
    private final Supplier<T> look;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private Runnable completion = () -> {};

    Look(Supplier<T> look) {
      this.look = look;
    }

    void run() {
      try {
        T seen = look.get();
        completion = () -> answer.complete(seen);
      } catch (RuntimeException | Error e) {
        completion = () -> answer.completeExceptionally(e);
      }
    }

    void answer() {
      completion.run();
    }
  }
}
