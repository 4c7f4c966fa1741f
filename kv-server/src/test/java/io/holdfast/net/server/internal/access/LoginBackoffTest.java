package io.holdfast.net.server.internal.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G39")
class LoginBackoffTest {
  private final AtomicLong now = new AtomicLong();
  private final LoginBackoff delays = new LoginBackoff(now::get);

  @Test
  void shouldDoubleTheDelayUpToASecondAndResetWhenIdle() {
    for (int i = 0; i < 3; i++) {
      assertEquals(Duration.ZERO, delays.recordFailure("a"));
    }
    assertEquals(Duration.ofMillis(50), delays.recordFailure("a"));
    assertEquals(Duration.ofMillis(100), delays.recordFailure("a"));
    for (int i = 0; i < 100; i++) {
      delays.recordFailure("a");
    }
    assertEquals(Duration.ofSeconds(1), delays.recordFailure("a"));
    assertEquals(Duration.ZERO, delays.recordFailure("b"));
    now.addAndGet(TimeUnit.SECONDS.toNanos(31));
    assertEquals(Duration.ZERO, delays.recordFailure("a"));
  }

  @Test
  void shouldBoundTheNumberOfTrackedFailures() {
    for (int i = 0; i < 50_000; i++) {
      delays.recordFailure(i);
    }
    assertTrue(delays.size() <= 10_000, "remembers " + delays.size());
  }
}
