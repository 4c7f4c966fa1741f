package io.holdfast.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.bench.load.Load;
import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.RoundResult;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private int windows;

  @Test
  void shouldContinueWhileTheRateRises() throws Exception {
    assertTrue(WarmUp.untilSteady(load(n -> 100 * Math.min(n, 4)), () -> Duration.ZERO));
    assertEquals(5, windows);
  }

  @Test
  void shouldContinueAtAConstantRateWhileCompiling() throws Exception {
    assertTrue(WarmUp.untilSteady(load(n -> 500), () -> Duration.ofSeconds(Math.min(windows, 7))));
    assertEquals(8, windows);
  }

  @Test
  void shouldGiveUpIfCompilingNeverEnds() throws Exception {
    assertFalse(WarmUp.untilSteady(load(n -> 500), () -> Duration.ofSeconds(windows)));
    assertEquals(WarmUp.MAX_WINDOWS, windows);
  }

  private Load load(IntToDoubleFunction rate) {
    return new Load() {
      @Override
      public RoundResult round(Duration length) {
        return new RoundResult(
            Map.of(Metric.RATE, rate.applyAsDouble(++windows)), Optional.empty());
      }

      @Override
      public void close() {}
    };
  }
}
