package io.holdfast.kv.internal.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogLimitTest {
  private long now;

  @ParameterizedTest
  @ValueSource(longs = {0, -1_000, Long.MAX_VALUE - 5})
  void shouldAllowItsLinesInEachPeriodAndCountTheRest(long origin) {
    var limit = new LogLimit(2, Duration.ofNanos(10), () -> now);
    var written = new ArrayList<String>();
    for (int time : List.of(0, 1, 2, 9, 10, 19, 19, 35)) {
      now = origin + time;
      if (limit.tryAcquire()) {
        written.add(time + " after " + limit.drainSuppressed());
      }
    }
    assertEquals(
        List.of("0 after 0", "1 after 0", "10 after 2", "19 after 0", "35 after 1"), written);
  }

  @Test
  void shouldAllowALineAfterAReset() {
    var limit = LogLimit.oncePerMinute(() -> now);
    assertTrue(limit.tryAcquire());
    limit.reset();
    assertTrue(limit.tryAcquire());
    assertFalse(limit.tryAcquire());
  }

  @Test
  void shouldLimitEachKeyAndForgetThemWhenThereAreTooMany() {
    var limits = new LogLimit.PerKey(() -> LogLimit.oncePerMinute(() -> now));
    assertTrue(limits.of("n1").tryAcquire());
    assertTrue(limits.of("n2").tryAcquire());
    assertFalse(limits.of("n1").tryAcquire());

    for (int stranger = 0; stranger < 1_000; stranger++) {
      assertTrue(limits.of("stranger " + stranger).tryAcquire());
    }
    assertTrue(limits.of("n1").tryAcquire());
  }
}
