package io.holdfast.cli.bench.report;

import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.RoundResult;
import io.holdfast.cli.bench.target.Durability;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * One server's results for one row.
 *
 * @param server the server's name
 * @param figures each metric across all rounds, including the error count
 * @param firstError the first error of any round
 */
public record ServerResult(
    String server,
    Durability durability,
    Map<Metric, Summary> figures,
    Optional<String> firstError) {

  /** The fewest samples from which a table shows a p99. A p99.9 needs ten times as many. */
  public static final int P99_SAMPLES = 5_000;

  /** Aggregates the results of several rounds. */
  public static ServerResult of(String server, Durability durability, List<RoundResult> rounds) {
    var figures = new EnumMap<Metric, Summary>(Metric.class);
    for (Metric figure : Metric.values()) {
      List<Double> values = new ArrayList<>();
      for (RoundResult round : rounds) {
        Double value = round.figures().get(figure);
        if (value != null) {
          values.add(value);
        }
      }
      if (!values.isEmpty()) {
        figures.put(figure, new Summary(values));
      }
    }
    poolPercentiles(rounds, figures);
    return new ServerResult(
        server,
        durability,
        figures,
        rounds.stream().flatMap(round -> round.firstError().stream()).findFirst());
  }

  /** One round has too few samples for a high percentile. */
  private static void poolPercentiles(List<RoundResult> rounds, Map<Metric, Summary> figures) {
    var all = new Histogram(3);
    rounds.forEach(round -> round.latencies().ifPresent(all::add));
    long samples = all.getTotalCount();
    if (samples == 0) {
      return;
    }
    figures.put(Metric.SAMPLES, new Summary(List.of((double) samples)));
    figures.put(Metric.P99, micros(all, 99));
    figures.put(Metric.P999, micros(all, 99.9));
  }

  private static Summary micros(Histogram nanos, double percentile) {
    return new Summary(List.of(nanos.getValueAtPercentile(percentile) / 1e3));
  }

  /** Returns a metric across all rounds, or empty if it was not measured or has too few samples. */
  public Optional<Summary> figure(Metric figure) {
    int needed = figure == Metric.P99 ? P99_SAMPLES : figure == Metric.P999 ? 10 * P99_SAMPLES : 0;
    Summary samples = figures.get(Metric.SAMPLES);
    return Optional.ofNullable(figures.get(figure))
        .filter(value -> samples == null || samples.median() >= needed);
  }

  /** Returns the total number of failed operations. */
  public long errors() {
    return figure(Metric.ERRORS)
        .map(summary -> summary.rounds().stream().mapToLong(Double::longValue).sum())
        .orElse(0L);
  }
}
