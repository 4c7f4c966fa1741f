package io.holdfast.raft.internal.apply;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes access to the state machine. The apply thread holds the lock for each entry. A query
 * runs between entries: on the caller's thread if the lock is free, otherwise on the thread that
 * holds it. Queries need no log entry or thread wakeup.
 *
 * <p>Thread-safe. The queue is rechecked after every unlock, so no query is missed.
 */
final class ApplyLock {
  private final ReentrantLock lock = new ReentrantLock();
  private final Queue<Query<?>> queries = new ConcurrentLinkedQueue<>();

  /** Runs a step on the apply thread, waiting briefly for any running query. */
  <T extends @Nullable Object> T apply(Supplier<T> step) {
    var seen = new ArrayDeque<Query<?>>();
    lock.lock();
    try {
      return step.get();
    } finally {
      // Run queued queries even if the step threw, since no other thread will.
      runQueries(seen);
      lock.unlock();
      seen.forEach(Query::answer);
      drain();
    }
  }

  /** Like {@link #apply}, for a step without a result. */
  void run(Runnable step) {
    apply(() -> {
      step.run();
      return true;
    });
  }

  /** Runs a query between two steps. */
  <T> CompletableFuture<T> query(Supplier<T> query) {
    var asked = new Query<>(query);
    queries.add(asked);
    drain();
    return asked.answer;
  }

  private void drain() {
    // A reentrant query is deferred to the end of the current step.
    while (!queries.isEmpty() && !lock.isHeldByCurrentThread() && lock.tryLock()) {
      var seen = new ArrayDeque<Query<?>>();
      try {
        runQueries(seen);
      } finally {
        lock.unlock();
      }
      seen.forEach(Query::answer);
    }
  }

  private void runQueries(Queue<Query<?>> seen) {
    for (Query<?> next = queries.poll(); next != null; next = queries.poll()) {
      next.run();
      seen.add(next);
    }
  }

  /** A query whose future is completed after the lock is released. */
  private static final class Query<T> {
    private final Supplier<T> query;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private Runnable completion = () -> {};

    Query(Supplier<T> query) {
      this.query = query;
    }

    void run() {
      try {
        T seen = query.get();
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
