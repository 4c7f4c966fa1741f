package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.internal.logging.Log;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A lock-free serial executor that uses flat combining: a caller that finds it idle runs its own
 * task, then any tasks that others queue in the meantime. Tasks from one thread run in order. One
 * that throws is logged, and does not affect the others.
 *
 * <p>{@link #waiting} counts queued and running tasks. The thread that increments it from 0 runs
 * tasks until it returns to 0. These updates provide the happens-before edge between tasks.
 */
final class Combiner {
  /** The number of queued tasks a caller runs before delegating the rest to the executor. */
  private static final int MAX_TASKS_PER_RUN = 1024;

  private static final Log log = Log.of(Combiner.class);

  private final Executor helpers;
  private final Queue<Runnable> tasks;
  private final AtomicInteger waiting = new AtomicInteger();

  /** Creates a combiner that delegates long backlogs to {@code helpers}. */
  Combiner(Executor helpers) {
    this(helpers, new ConcurrentLinkedQueue<>());
  }

  /** Accepts a custom concurrent queue so that tests can inject delays. */
  Combiner(Executor helpers, Queue<Runnable> tasks) {
    this.helpers = helpers;
    this.tasks = tasks;
  }

  /** Runs {@code task} immediately if idle, otherwise queues it for the active thread. */
  void run(Runnable task) {
    if (waiting.compareAndSet(0, 1)) {
      if (!tasks.isEmpty()) {
        // Another thread's task was queued but not yet counted, and may have run in place of a
        // counted one. An earlier task of this thread may therefore still be queued.
        try {
          tasks.add(task);
        } catch (Error notQueued) {
          leave();
          throw notQueued;
        }
        drain();
        return;
      }
      runSafely(task);
      leave();
      return;
    }
    tasks.add(task);
    if (waiting.getAndIncrement() == 0) {
      drain();
    }
  }

  /** Returns the number of queued and running tasks. */
  int waiting() {
    return waiting.get();
  }

  private void leave() {
    if (waiting.decrementAndGet() != 0) {
      drain();
    }
  }

  /** A failure must not leave the count above zero, or no task would run again. */
  private static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      try {
        log.error("A request to the store failed; continuing with the next one", failure);
      } catch (Error unreportable) {
        // The call itself needs memory.
      }
    }
  }

  private void drain() {
    for (int ran = 1; ; ran++) {
      runSafely(tasks.remove());
      if (waiting.decrementAndGet() == 0) {
        return;
      }
      if (ran % MAX_TASKS_PER_RUN == 0 && dispatched()) {
        return;
      }
    }
  }

  private boolean dispatched() {
    try {
      helpers.execute(this::drain);
      return true;
    } catch (RejectedExecutionException | Error closedOrOutOfMemory) {
      return false;
    }
  }
}
