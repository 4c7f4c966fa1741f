package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Runs tasks inline, and timers on the thread that advances the clock. */
final class ManualTime implements Scheduler, Clock {
  private record Timer(long due, Runnable task) {}

  private final List<Timer> timers = new CopyOnWriteArrayList<>();
  private final AtomicLong now = new AtomicLong();

  void advance(Duration step) {
    long reached = now.addAndGet(step.toNanos());
    for (Timer timer : List.copyOf(timers)) {
      if (timer.due <= reached && timers.remove(timer)) {
        timer.task.run();
      }
    }
  }

  @Override
  public long nanos() {
    return now.get();
  }

  @Override
  public Instant wallTime() {
    return Instant.EPOCH.plusNanos(nanos());
  }

  @Override
  public Clock clock() {
    return this;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    var timer = new Timer(nanos() + delay.toNanos(), task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }
}
