package io.holdfast.kv.internal.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.ManualScheduler;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.Scheduler.Cancellation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RepeatingTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ManualScheduler time = new ManualScheduler();
  private int runs;

  @Test
  void shouldKeepRepeatingWhenTheTaskThrows() {
    var repeating =
        new Repeating(
            "test",
            time,
            SECOND,
            () -> {
              runs++;
              if (runs == 1) {
                throw new IllegalStateException("planted");
              }
              if (runs == 2) {
                throw new OutOfMemoryError("planted");
              }
            });
    repeating.start();

    time.advance(SECOND.multipliedBy(4));

    assertEquals(4, runs);
    assertEquals(2, repeating.failures());
  }

  @Test
  void shouldResumeAfterItCouldNotScheduleARun() {
    var fullHeap =
        new Scheduler() {
          boolean full;

          @Override
          public Clock clock() {
            return time.clock();
          }

          @Override
          public void execute(Runnable task) {
            time.execute(task);
          }

          @Override
          public Cancellation repeat(Duration period, Runnable task) {
            return time.repeat(period, task);
          }

          @Override
          public Cancellation schedule(Duration delay, Runnable task) {
            if (full) {
              throw new InternalError("planted");
            }
            return time.schedule(delay, task);
          }
        };
    new Repeating("test", fullHeap, SECOND, () -> runs++).startWithRecovery();
    fullHeap.full = true;
    assertThrows(InternalError.class, () -> time.advance(SECOND));
    fullHeap.full = false;
    time.advance(SECOND.multipliedBy(2));
    runs = 0;

    time.advance(SECOND.multipliedBy(5));

    assertEquals(5, runs);
  }

  @Test
  void shouldLeaveNoTimerAfterCloseEvenIfStartedTwice() {
    var repeating = new Repeating("test", time, SECOND, () -> runs++);
    repeating.startWithRecovery();
    repeating.startWithRecovery();

    repeating.close();
    time.advance(SECOND);

    assertEquals(0, time.timers());
  }

  @Test
  void shouldNotRunOrRestartAfterClose() {
    var repeating = new Repeating("test", time, SECOND, () -> runs++);
    repeating.start();
    time.advance(SECOND);

    repeating.close();
    repeating.start();
    time.advance(SECOND.multipliedBy(3));

    assertEquals(1, runs);
    assertEquals(0, time.timers());
  }
}
