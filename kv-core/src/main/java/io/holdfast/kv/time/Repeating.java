package io.holdfast.kv.time;

import io.holdfast.kv.internal.logging.Log;
import java.time.Duration;

/**
 * Runs a task with a fixed delay until closed. Failures are counted and logged but do not cancel
 * later runs.
 *
 * <p>Thread-safe. No lock is held while the task runs. Runs never overlap, and none starts after
 * {@link #close} returns.
 */
public final class Repeating implements AutoCloseable {
  private static final Log log = Log.of(Repeating.class);

  private final String what;
  private final Scheduler scheduler;
  private final Duration interval;
  private final Runnable task;
  private Scheduler.Cancellation pending = () -> {};
  private boolean closed;
  private long failures;

  /**
   * Creates a periodic task without starting it.
   *
   * @param what a verb phrase for log messages, such as "check disk space"
   * @param scheduler runs the task
   * @param interval the delay between runs
   * @param task the task
   */
  public Repeating(String what, Scheduler scheduler, Duration interval, Runnable task) {
    this.what = what;
    this.scheduler = scheduler;
    this.interval = interval;
    this.task = task;
  }

  /** Schedules the first run one interval from now. Call only once. */
  public synchronized void start() {
    if (!closed) {
      pending = scheduler.schedule(interval, this::run);
    }
  }

  /** Returns the number of runs that have thrown an exception. */
  public synchronized long failures() {
    return failures;
  }

  private void run() {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      failed(e);
    } finally {
      start();
    }
  }

  private void failed(Throwable reason) {
    long times;
    synchronized (this) {
      times = ++failures;
    }
    // Log only at powers of two to avoid flooding the log.
    if (Long.bitCount(times) == 1) {
      log.error(
          "Could not {} (failure {}); retrying in {}",
          what,
          times,
          DurationText.display(interval),
          reason);
    }
  }

  /** Cancels future runs without interrupting the current one. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    pending.cancel();
  }
}
