package io.holdfast.net.remote.internal.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G23")
class IdleTimerTest {
  private static final Duration LONGEST = Duration.ofMillis(250);

  private final VirtualScheduler time = new VirtualScheduler(3);
  private int told;
  private final IdleTimer timer = new IdleTimer(time, Runnable::run, LONGEST, () -> told++);

  @Test
  void shouldFireOnceAfterAFullIdlePeriod() {
    timer.markActive();
    timer.start();

    time.advance(LONGEST.minusNanos(1));
    assertEquals(0, told);
    time.advance(Duration.ofNanos(1));
    assertEquals(1, told);
    time.advance(LONGEST.multipliedBy(4));
    assertEquals(1, told);
  }

  @Test
  void shouldRestartTheIdlePeriodOnEachActivity() {
    timer.markActive();
    timer.start();
    for (int i = 0; i < 20; i++) {
      time.advance(Duration.ofMillis(100));
      timer.markActive();
    }
    assertEquals(0, told);

    time.advance(LONGEST);

    assertEquals(1, told);
  }

  @Test
  void shouldCountIdleTimeThatElapsedBeforeTheTimerStarted() {
    timer.markActive();
    time.advance(Duration.ofMillis(200));
    timer.start();

    time.advance(Duration.ofMillis(50));

    assertEquals(1, told);
  }

  @Test
  void shouldNotFireAfterStop() {
    timer.markActive();
    timer.start();
    time.advance(Duration.ofMillis(200));

    timer.stop();
    time.advance(LONGEST.multipliedBy(4));
    assertEquals(0, told);

    timer.markActive();
    timer.start();
    time.advance(LONGEST);
    assertEquals(1, told);
  }
}
