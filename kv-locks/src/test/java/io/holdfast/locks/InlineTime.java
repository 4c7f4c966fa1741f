package io.holdfast.locks;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Virtual time for blocking calls: tasks run on the calling thread, and timers fire in {@link
 * #advance}. Used by one thread at a time.
 */
final class InlineTime implements Scheduler {
  private record Timer(long due, long order, Runnable task) {}

  private final SteppingClock clock = new SteppingClock();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::due).thenComparingLong(Timer::order));
  private long scheduled;
  private Duration wallStep = Duration.ZERO;

  @Override
  public Clock clock() {
    return new Clock() {
      @Override
      public long nanos() {
        return clock.nanos();
      }

      @Override
      public Instant wallTime() {
        return clock.wallTime().plus(wallStep);
      }
    };
  }

  void stepWallClock(Duration by) {
    wallStep = wallStep.plus(by);
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    var timer = new Timer(clock.nanos() + delay.toNanos(), scheduled++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  void advance(Duration time) {
    long end = clock.nanos() + time.toNanos();
    while (!timers.isEmpty() && timers.element().due() <= end) {
      Timer next = timers.remove();
      clock.step(Math.max(0, next.due() - clock.nanos()));
      next.task().run();
    }
    clock.step(end - clock.nanos());
  }
}
