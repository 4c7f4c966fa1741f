package io.holdfast.kv.time;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock-free serial executor. Tasks run in FIFO order on another executor, with a happens-before
 * edge between consecutive tasks.
 *
 * <p>Exceptions are logged and do not affect later tasks. After the underlying executor shuts down,
 * tasks run on the submitting thread so that none is lost.
 */
public final class Mailbox implements Executor {
  /** The number of tasks run before yielding the thread, so that other mailboxes do not starve. */
  private static final int MAX_TASKS_PER_RUN = 256;

  private static final Logger log = LoggerFactory.getLogger(Mailbox.class);

  private final Executor threads;
  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * Creates a mailbox.
   *
   * @param threads an executor that either runs a task or throws {@link
   *     RejectedExecutionException}, as a {@link Scheduler} does; adapt others with {@link Offer}
   */
  public Mailbox(Executor threads) {
    this.threads = threads;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (waiting.getAndIncrement() == 0 && !dispatched()) {
      drain();
    }
  }

  /**
   * Runs a task, and any queued behind it, on the calling thread if the mailbox is idle; otherwise
   * queues it. The caller must not hold a lock that a task may need.
   *
   * @param task the task
   */
  public void run(Runnable task) {
    tasks.add(task);
    if (waiting.getAndIncrement() == 0) {
      drain();
    }
  }

  private void drain() {
    for (int ran = 1; ; ran++) {
      Runnable task = tasks.poll();
      if (task != null) {
        runSafely(task);
      }
      if (waiting.decrementAndGet() == 0) {
        return;
      }
      if (ran >= MAX_TASKS_PER_RUN && dispatched()) {
        return;
      }
    }
  }

  private boolean dispatched() {
    try {
      threads.execute(this::drain);
      return true;
    } catch (RejectedExecutionException closed) {
      return false;
    }
  }

  private static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      log.error("A mailbox task failed; continuing with the next one", e);
    }
  }
}
