package io.holdfast.kv.time;

import io.holdfast.kv.internal.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A real-time scheduler with one timer thread that dispatches tasks to an executor. If the executor
 * is full or cannot create a thread, dispatch is retried until it succeeds or the scheduler closes.
 * Thread-safe.
 */
public final class ThreadScheduler implements Scheduler, AutoCloseable {
  /** The delay before resubmitting a rejected task. */
  static final Duration RETRY_DELAY = Duration.ofMillis(10);

  /** The delay after thread creation fails, longer because the JVM logs each failure. */
  private static final Duration NO_THREAD_RETRY_DELAY = Duration.ofMillis(100);

  private static final Logger log = LoggerFactory.getLogger(ThreadScheduler.class);

  private final ScheduledThreadPoolExecutor timer;
  private final Executor callbacks;
  private final AutoCloseable ownedCallbacks;

  private ThreadScheduler(String name, Executor callbacks, AutoCloseable ownedCallbacks) {
    this.callbacks = callbacks;
    this.ownedCallbacks = ownedCallbacks;
    this.timer = new ScheduledThreadPoolExecutor(1, DaemonThreads.named(name + "-timer"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    // Start eagerly, because thread creation may fail later.
    timer.prestartCoreThread();
  }

  /**
   * Creates a scheduler with its own pool of daemon threads, which grows on demand and releases
   * threads idle for a minute.
   *
   * @param name the thread name prefix
   * @return the scheduler
   */
  public static ThreadScheduler create(String name) {
    ExecutorService pool =
        Executors.newCachedThreadPool(DaemonThreads.numbered(name + "-callback"));
    return new ThreadScheduler(name, pool, pool::shutdown);
  }

  /**
   * Creates a scheduler on an existing executor.
   *
   * @param name the name prefix of the timer thread
   * @param callbacks runs the tasks; the caller remains responsible for closing it
   * @return the scheduler
   */
  public static ThreadScheduler on(String name, Executor callbacks) {
    return new ThreadScheduler(name, callbacks, () -> {});
  }

  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public void execute(Runnable task) {
    try {
      Offer.to(callbacks, task);
    } catch (RejectedExecutionException full) {
      if (isClosed()) {
        throw full;
      }
      new Pending(task).retry(full);
    }
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    var pending = new Pending(task);
    pending.scheduleIn(delay);
    return pending;
  }

  private boolean isClosed() {
    return timer.isShutdown()
        || (callbacks instanceof ExecutorService service && service.isShutdown());
  }

  /** Discards scheduled tasks. Running tasks are not interrupted. */
  @Override
  public void close() {
    timer.shutdownNow();
    try {
      ownedCallbacks.close();
    } catch (Exception e) {
      throw new IllegalStateException("executor did not shut down", e);
    }
  }

  /** A task awaiting dispatch. Synchronized so that it can also be cancelled between retries. */
  private final class Pending implements Cancellation {
    private final Runnable task;
    private @Nullable Future<?> timed;
    private boolean cancelled;

    Pending(Runnable task) {
      this.task = task;
    }

    synchronized void scheduleIn(Duration delay) {
      if (cancelled) {
        return;
      }
      try {
        // toNanos() would overflow on the very long delays that callers use for "never".
        timed =
            timer.schedule(this::offer, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException closed) {
        // After shutdown, treat the task as cancelled.
        timed = null;
      }
    }

    private void offer() {
      try {
        Offer.to(callbacks, task);
      } catch (RejectedExecutionException full) {
        if (!isClosed()) {
          retry(full);
        }
      }
    }

    void retry(RejectedExecutionException full) {
      Duration pause =
          full.getCause() instanceof OutOfMemoryError ? NO_THREAD_RETRY_DELAY : RETRY_DELAY;
      log.debug(
          "The callback executor rejected a task; retrying in {}",
          DurationText.display(pause),
          full);
      scheduleIn(pause);
    }

    @Override
    public synchronized void cancel() {
      cancelled = true;
      Future<?> waiting = timed;
      if (waiting != null) {
        waiting.cancel(false);
      }
    }
  }
}
