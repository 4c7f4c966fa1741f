package io.holdfast.kv.internal.time;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Runs a task with about a fixed delay until closed. Failures are counted and logged but do not
 * cancel later runs.
 *
 * <p>Thread-safe. No lock is held while the task runs. Runs never overlap, and none starts after
 * {@link #close} returns.
 */
public final class Repeating implements AutoCloseable {
  private static final Log log = Log.of(Repeating.class);

  private static final Duration MIN_RECOVERY_PERIOD = Duration.ofSeconds(1);

  /** Most periodic tasks of a server have a multiple of this interval. */
  private static final long GRID_NANOS = Duration.ofMillis(200).toNanos();

  private final String what;
  private final Scheduler scheduler;
  private final Supplier<Duration> interval;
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
    this(what, scheduler, () -> interval, task);
  }

  /** Creates a periodic task that asks for the delay before each run. */
  public Repeating(String what, Scheduler scheduler, Supplier<Duration> interval, Runnable task) {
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
      Duration delay = interval.get();
      Duration period = delay.compareTo(MIN_RECOVERY_PERIOD) > 0 ? delay : MIN_RECOVERY_PERIOD;
      recovery.cancel();
      recovery = scheduler.repeat(period, this::recover);
      scheduleNext();
    }
  }

  private synchronized void scheduleNext() {
    if (!closed) {
      unscheduled = true;
      pending = scheduler.schedule(onGrid(interval.get()), this::run);
      unscheduled = false;
    }
  }

  /** Rounds the time of a run to the grid, so that tasks wake the process together. */
  private Duration onGrid(Duration delay) {
    if (delay.toNanos() < GRID_NANOS) {
      return delay;
    }
    long past = Math.floorMod(scheduler.clock().nanos() + delay.toNanos(), GRID_NANOS);
    return delay.plusNanos(past < GRID_NANOS / 2 ? -past : GRID_NANOS - past);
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
          DurationText.display(interval.get()),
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
