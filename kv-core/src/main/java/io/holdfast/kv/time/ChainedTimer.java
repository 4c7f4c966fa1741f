package io.holdfast.kv.time;

import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;

/** The default implementation of {@link Scheduler#repeat}. Thread-safe. */
final class ChainedTimer implements Scheduler.Cancellation {
  private final Scheduler scheduler;
  private final Duration period;
  private final Runnable task;
  private Scheduler.Cancellation pending = () -> {};
  private boolean cancelled;

  private ChainedTimer(Scheduler scheduler, Duration period, Runnable task) {
    this.scheduler = scheduler;
    this.period = checkPeriod(period);
    this.task = task;
  }

  static ChainedTimer start(Scheduler scheduler, Duration period, Runnable task) {
    var timer = new ChainedTimer(scheduler, period, task);
    timer.arm();
    return timer;
  }

  static Duration checkPeriod(Duration period) {
    if (period.isNegative() || period.isZero()) {
      throw new IllegalArgumentException(
          "the period of a task must be positive, got " + DurationText.of(period));
    }
    return period;
  }

  private synchronized boolean arm() {
    if (!cancelled) {
      pending = scheduler.schedule(period, this::fire);
    }
    return !cancelled;
  }

  private void fire() {
    boolean armed;
    try {
      armed = arm();
    } catch (Error once) {
      armed = arm();
    }
    if (armed) {
      task.run();
    }
  }

  @Override
  public synchronized void cancel() {
    cancelled = true;
    pending.cancel();
  }
}
