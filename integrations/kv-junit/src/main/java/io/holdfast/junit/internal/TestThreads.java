package io.holdfast.junit.internal;

import io.holdfast.kv.internal.thread.DaemonThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs each task on its own thread, and lets the clock wait for the tasks before it moves on.
 * Thread-safe: guarded by this object.
 */
final class TestThreads {
  /** A task that waits after this long is assumed to be waiting for the clock to advance. */
  private static final Duration TASK_TIMEOUT = Duration.ofSeconds(1);

  /** The same for a task that computes or does I/O, which a skip would leave days behind. */
  private static final Duration BUSY_TASK_TIMEOUT = Duration.ofSeconds(10);

  /** The minimum number of polls before a timeout, in case the whole machine was stalled. */
  private static final int MIN_POLLS = 100;

  private static final long POLL_MILLIS = 1;

  /** The tasks that were started since waiting for the earlier ones timed out. */
  private static final class Round {
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    int running;
  }

  private final ExecutorService pool =
      Executors.newCachedThreadPool(DaemonThreads.named(TestScheduler.THREADS));
  private Round round = new Round();

  synchronized void execute(Runnable task) {
    Round begun = round;
    pool.execute(() -> {
      try {
        begun.threads.add(Thread.currentThread());
        task.run();
      } finally {
        begun.threads.remove(Thread.currentThread());
        ended(begun);
      }
    });
    begun.running++;
  }

  private synchronized void ended(Round begun) {
    if (--begun.running == 0) {
      notifyAll();
    }
  }

  /**
   * Waits until the tasks have ended or timed out, and returns whether it was interrupted first.
   */
  synchronized boolean interruptedBeforeIdle() {
    long start = System.nanoTime();
    try {
      for (int polls = 0; round.running > 0; polls++) {
        if (polls < MIN_POLLS || !hasTimedOut(Duration.ofNanos(System.nanoTime() - start))) {
          wait(POLL_MILLIS);
        } else {
          round = new Round();
        }
      }
      return false;
    } catch (InterruptedException e) {
      return true;
    }
  }

  private boolean hasTimedOut(Duration waited) {
    long waiting =
        round.threads.stream()
            .map(Thread::getState)
            .filter(state -> state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)
            .count();
    return waited.compareTo(waiting < round.running ? BUSY_TASK_TIMEOUT : TASK_TIMEOUT) > 0;
  }

  /** Accepts no more tasks. Running ones continue. */
  void shutdown() {
    pool.shutdown();
  }
}
