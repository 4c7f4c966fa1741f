package io.holdfast.kv.time;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Supplies threads and timers to locks, elections and other recipes. Thread-safe.
 *
 * <p>{@link #execute} never runs a task on the calling thread, and tasks may run concurrently.
 *
 * <p>After shutdown, {@link #execute} throws {@link
 * java.util.concurrent.RejectedExecutionException} and {@link #schedule} drops the task. Neither
 * may fail otherwise: if no thread is available, the task waits.
 *
 * <p>An implementation should override {@link #repeat} with a timer that keeps running without
 * allocating memory, so that clients recover from an {@link OutOfMemoryError}.
 */
public interface Scheduler extends Executor {
  /** Returns the clock used to measure delays. */
  Clock clock();

  /**
   * Runs a task once after a delay.
   *
   * @param delay the minimum delay on the monotonic clock; zero or negative means as soon as
   *     possible
   * @param task the task
   * @return a handle for cancelling the task
   */
  Cancellation schedule(Duration delay, Runnable task);

  /**
   * Runs a task once per period until it is cancelled, whether or not earlier runs have ended or
   * failed. The default implementation schedules each run from the one before, so it stops if
   * {@link #schedule} keeps failing; override it to survive a full heap.
   *
   * @param period the minimum time before each run, which must be positive
   * @param task the task
   * @return a handle for cancelling all later runs
   */
  default Cancellation repeat(Duration period, Runnable task) {
    return ChainedTimer.start(this, period, task);
  }

  /** A handle for cancelling a scheduled task. */
  @FunctionalInterface
  interface Cancellation {
    /** Cancels the task if it has not started. Idempotent. */
    void cancel();
  }
}
