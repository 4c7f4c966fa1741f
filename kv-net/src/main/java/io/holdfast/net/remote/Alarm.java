package io.holdfast.net.remote;

import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One timer shared by many deadlines that rarely expire. Only a deadline earlier than the current one schedules a task. The callback must find the expired work and set the next deadline. <p>Lock-free. The deadline is cleared before the callback runs, so a deadline set concurrently is not lost.
 */
final class Alarm {
  private final Scheduler scheduler;
  private final Runnable ring;
  private final AtomicReference<@Nullable Setting> set = new AtomicReference<>();

  /**
 * Creates a timer whose callback runs on the scheduler.
 */
  Alarm(Scheduler scheduler, Runnable ring) {
    this.scheduler = scheduler;
    this.ring = ring;
  }

  private record Setting(long nanos) {}

  /**
 * Ensures that the callback runs no later than {@code nanos} on the scheduler's monotonic clock.
 */
  void by(long nanos) {
    for (Setting now = set.get(); now == null || nanos - now.nanos < 0; now = set.get()) {
      var sooner = new Setting(nanos);
      if (set.compareAndSet(now, sooner)) {
        long left = Math.max(0, nanos - scheduler.clock().nanos());
        scheduler.schedule(Duration.ofNanos(left), () -> rung(sooner));
        return;
      }
    }
  }

  /**
 * Ignores a deadline that has been replaced by an earlier one.
 */
  private void rung(Setting due) {
    if (set.compareAndSet(due, null)) {
      ring.run();
    }
  }
}
