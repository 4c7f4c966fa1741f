package io.holdfast.cli.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.RoundResult;
import io.holdfast.cli.bench.target.Durability;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ServerResultTest {
  @Test
  void shouldTakeTheP99FromTheSamplesOfAllRounds() {
    assertEquals(Optional.of(1.0), p99(round(4_960, 1_000), round(40, 2_000)));
    assertEquals(Optional.of(2.0), p99(round(4_900, 1_000), round(100, 2_000)));
  }

  @Test
  void shouldReportNoP99FromTooFewSamples() {
    assertEquals(Optional.empty(), p99(round(4_000, 1_000), round(999, 2_000)));
  }

  private static Optional<Double> p99(RoundResult... rounds) {
    return ServerResult.of("s", Durability.FSYNC, List.of(rounds))
        .figure(Metric.P99)
        .map(Summary::median);
  }

  private static RoundResult round(int samples, long nanos) {
    var latencies = new Histogram(3);
    latencies.recordValueWithCount(nanos, samples);
    return new RoundResult(
        Map.of(Metric.P99, nanos / 1e3), Optional.empty(), Optional.of(latencies));
  }
}
