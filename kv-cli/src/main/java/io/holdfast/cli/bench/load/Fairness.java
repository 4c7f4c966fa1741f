package io.holdfast.cli.bench.load;

import java.util.Arrays;

/** Measures how evenly grants were distributed among callers. */
final class Fairness {
  private Fairness() {}

  /**
   * Returns the highest grant count divided by the lowest; 1 is perfectly fair. A starved caller
   * counts as half a grant to keep the ratio finite.
   *
   * @param grants the grants per caller; not empty
   */
  static double of(long[] grants) {
    long max = Arrays.stream(grants).max().orElseThrow();
    long fewest = Arrays.stream(grants).min().orElseThrow();
    return max == 0 ? 1 : (double) max / Math.max((double) fewest, 0.5);
  }
}
