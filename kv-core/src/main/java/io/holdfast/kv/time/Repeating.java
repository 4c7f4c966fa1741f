package io.holdfast.kv.time;

import io.holdfast.kv.internal.logging.Log;
import java.time.Duration;

/**
 * Runs a task with a fixed delay until closed. Failures are counted and logged but do not cancel
 * later runs.
 *
 * <p>Thread-safe. No lock is held while the task runs. Runs never overlap, and none starts after
 * {@link #close} returns.
 *
 * @hidden
 */
public final class Repeating implements AutoCloseable {
  private static final Log log = Log.of(Repeating.class);

  private static final Duration MIN_RECOVERY_PERIOD = Duration.ofSeconds(1);

  private final String what;
  private final Scheduler scheduler;
  private final Duration interval;
  private final Runnable task;
  private Scheduler.Cancellation pending = () -> {};
  private Scheduler.Cancellation recovery = () -> {};
  private boolean unscheduled;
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
    scheduleNext();
  }

  /** Like {@link #start}, with a second timer that resumes the task after the heap was full. */
  public synchronized void startWithRecovery() {
    if (!closed) {
      // Scheduling a run needs memory, which a periodic timer does not.
      Duration period =
          interval.compareTo(MIN_RECOVERY_PERIOD) > 0 ? interval : MIN_RECOVERY_PERIOD;
      recovery.cancel();
      recovery = scheduler.repeat(period, this::recover);
      scheduleNext();
    }
  }

  private synchronized void scheduleNext() {
    if (!closed) {
      unscheduled = true;
      pending = scheduler.schedule(interval, this::run);
      unscheduled = false;
    }
  }

  private synchronized void recover() {
    if (unscheduled) {
      scheduleNext();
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
      scheduleNext();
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
    recovery.cancel();
  }
}
