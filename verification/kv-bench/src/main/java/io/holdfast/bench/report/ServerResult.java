package io.holdfast.bench.report;

import io.holdfast.bench.load.Metric;
import io.holdfast.bench.load.RoundResult;
import io.holdfast.bench.target.Durability;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    return new ServerResult(
        server,
        durability,
        figures,
        rounds.stream().flatMap(round -> round.firstError().stream()).findFirst());
  }

  /** Returns a metric across all rounds, or empty if it was not measured. */
  public Optional<Summary> figure(Metric figure) {
    return Optional.ofNullable(figures.get(figure));
  }

  /** Returns the total number of failed operations. */
  public long errors() {
    return figure(Metric.ERRORS)
        .map(summary -> summary.rounds().stream().mapToLong(Double::longValue).sum())
        .orElse(0L);
  }
}
