package io.holdfast.cli.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CallerLoadTest {
  private static final Duration ROUND = Duration.ofMillis(50);

  /** Long enough for a caller to get a turn on a machine that is busy. */
  private static final Duration LONG_ROUND = Duration.ofSeconds(1);

  @Test
  void shouldCountCompletedCallsAndRetries() throws Exception {
    var done = new AtomicInteger();
    Operation refusedTwice =
        () -> {
          done.incrementAndGet();
          return 2;
        };
    try (var load = new CallerLoad(List.of(refusedTwice, refusedTwice), 0, () -> {})) {
      RoundResult result = load.round(LONG_ROUND);

      assertTrue(result.figure(Metric.RATE) > 0);
      assertTrue(done.get() > 0);
      assertEquals(2.0, result.figure(Metric.RETRIES));
      assertEquals(0.0, result.figure(Metric.ERRORS));
    }
  }

  @Test
  void shouldCountFailuresSeparatelyAndKeepTheFirstMessage() throws Exception {
    Operation failing =
        () -> {
          throw new IOException("the disk is full");
        };
    try (var load = new CallerLoad(List.of(failing), 0, () -> {})) {
      RoundResult result = load.round(LONG_ROUND);

      assertEquals(0.0, result.figure(Metric.RATE));
      assertTrue(result.figure(Metric.ERRORS) > 0);
      assertEquals(Optional.of("the disk is full"), result.firstError());
    }
  }

  /** Due are 0, 10, 20, 30 and 40 ms: five sends in 50 ms, however slow or fast the machine is. */
  @Test
  void shouldSendExactlyTheNumberOfCallsThatTheFixedRateRequires() throws Exception {
    var sent = new AtomicInteger();
    try (var load = new CallerLoad(List.of(sent::getAndIncrement), 100, () -> {})) {
      load.round(ROUND);
    }

    assertEquals(5, sent.get());
  }

  @Test
  void shouldCloseItsClients() throws Exception {
    var closed = new AtomicBoolean();
    new CallerLoad(List.of(() -> 0), 0, () -> closed.set(true)).close();

    assertTrue(closed.get());
  }
}
