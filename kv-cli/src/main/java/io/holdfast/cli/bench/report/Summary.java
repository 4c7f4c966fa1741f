package io.holdfast.cli.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * One metric across several rounds.
 *
 * @param rounds the value of each round, in order; not empty
 */
public record Summary(List<Double> rounds) {

  public Summary {
    if (rounds.isEmpty()) {
      throw new IllegalArgumentException("a summary needs at least one round");
    }
    rounds = List.copyOf(rounds);
  }

  /** Returns the median. */
  public double median() {
    List<Double> sorted = rounds.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  /** Returns the minimum. */
  public double min() {
    return rounds.stream().mapToDouble(Double::doubleValue).min().orElseThrow();
  }

  /** Returns the maximum. */
  public double max() {
    return rounds.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
  }

  /**
   * Divides by {@code other} round by round, since adjacent rounds ran under similar conditions.
   */
  public Summary dividedBy(Summary other) {
    var ratios = new ArrayList<Double>();
    for (int i = 0; i < Math.min(rounds.size(), other.rounds.size()); i++) {
      ratios.add(rounds.get(i) / other.rounds.get(i));
    }
    return new Summary(ratios);
  }
}
