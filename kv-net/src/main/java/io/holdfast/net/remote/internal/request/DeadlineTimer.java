package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One timer shared by many deadlines that rarely expire. Only a deadline earlier than the current
 * one schedules a task. The callback must find the expired work and set the next deadline.
 *
 * <p>Lock-free. The deadline is cleared before the callback runs, so a deadline set concurrently is
 * not lost.
 */
final class DeadlineTimer {
  private final Scheduler scheduler;
  private final Runnable callback;
  private final AtomicReference<@Nullable Deadline> deadline = new AtomicReference<>();

  /** Creates a timer whose callback runs on the scheduler. */
  DeadlineTimer(Scheduler scheduler, Runnable callback) {
    this.scheduler = scheduler;
    this.callback = callback;
  }

  private record Deadline(long nanos) {}

  /**
   * Ensures that the callback runs no later than {@code nanos} on the scheduler's monotonic clock.
   */
  void fireBy(long nanos) {
    for (Deadline now = deadline.get();
        now == null || nanos - now.nanos < 0;
        now = deadline.get()) {
      var sooner = new Deadline(nanos);
      if (deadline.compareAndSet(now, sooner)) {
        long left = Math.max(0, nanos - scheduler.clock().nanos());
        scheduler.schedule(Duration.ofNanos(left), () -> fire(sooner));
        return;
      }
    }
  }

  /** Runs the callback early, in case an error has swallowed the timer or ended the last run. */
  void fireNow() {
    deadline.set(null);
    callback.run();
  }

  /** Ignores a deadline that has been replaced by an earlier one. */
  private void fire(Deadline due) {
    if (deadline.compareAndSet(due, null)) {
      callback.run();
    }
  }
}
