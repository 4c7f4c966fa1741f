package io.holdfast.cli.bench.load;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.HdrHistogram.Histogram;

/**
 * The result of one round. Immutable.
 *
 * @param figures the measured values
 * @param firstError the message of the first failed operation
 * @param latencies the samples in nanoseconds, which must no longer change
 */
public record RoundResult(
    Map<Metric, Double> figures, Optional<String> firstError, Optional<Histogram> latencies) {
  private static final double NANOS_PER_MICRO = 1_000;

  public RoundResult {
    var copy = new EnumMap<Metric, Double>(Metric.class);
    copy.putAll(figures);
    figures = Collections.unmodifiableMap(copy);
  }

  /** Creates a result without samples. */
  public RoundResult(Map<Metric, Double> figures, Optional<String> firstError) {
    this(figures, firstError, Optional.empty());
  }

  /** Builds a result from a histogram of latencies in nanoseconds. */
  static RoundResult of(
      double perSecond, Histogram latencies, long errors, Optional<String> firstError) {
    var figures = new EnumMap<Metric, Double>(Metric.class);
    figures.put(Metric.RATE, perSecond);
    figures.put(Metric.P50, latencies.getValueAtPercentile(50) / NANOS_PER_MICRO);
    figures.put(Metric.P99, latencies.getValueAtPercentile(99) / NANOS_PER_MICRO);
    figures.put(Metric.P999, latencies.getValueAtPercentile(99.9) / NANOS_PER_MICRO);
    figures.put(Metric.ERRORS, (double) errors);
    return new RoundResult(figures, firstError, Optional.of(latencies.copy()));
  }

  /** Returns the result of a round that failed entirely. */
  public static RoundResult failed(String why) {
    return new RoundResult(Map.of(Metric.ERRORS, 1.0), Optional.of(why));
  }

  /**
   * Returns one measured value.
   *
   * @throws IllegalArgumentException if this round did not measure it
   */
  public double figure(Metric figure) {
    Double value = figures.get(figure);
    if (value == null) {
      throw new IllegalArgumentException("this round did not measure " + figure);
    }
    return value;
  }

  /** Returns a copy with one value added or replaced. */
  public RoundResult with(Metric figure, double value) {
    var more = new EnumMap<>(figures);
    more.put(figure, value);
    return new RoundResult(more, firstError, latencies);
  }

  /** Returns a copy that counts only towards the percentiles and the failures. */
  public RoundResult samplesOnly() {
    var failures = new EnumMap<>(figures);
    failures.keySet().retainAll(Set.of(Metric.ERRORS, Metric.TWO_HOLDERS));
    return new RoundResult(failures, firstError, latencies);
  }
}
