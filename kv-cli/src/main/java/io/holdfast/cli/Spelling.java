package io.holdfast.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests corrections for mistyped commands and options. */
final class Spelling {
  private Spelling() {}

  /** Returns the closest word within one edit of {@code typed}, or two edits for a long word. */
  static Optional<String> closest(String typed, Collection<String> words) {
    int max = typed.length() < 5 ? 1 : 2;
    return words.stream()
        .filter(word -> distance(typed, word) <= max)
        .min(
            Comparator.comparingInt((String word) -> distance(typed, word))
                .thenComparing(word -> word));
  }

  /**
   * Returns the optimal string alignment distance: insertions, deletions, substitutions and
   * adjacent transpositions.
   */
  static int distance(String typed, String meant) {
    int[][] distance = new int[typed.length() + 1][meant.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= meant.length(); j++) {
        if (i == 0 || j == 0) {
          distance[i][j] = i + j;
          continue;
        }
        int mistaken = typed.charAt(i - 1) == meant.charAt(j - 1) ? 0 : 1;
        distance[i][j] =
            Math.min(
                distance[i - 1][j - 1] + mistaken,
                1 + Math.min(distance[i - 1][j], distance[i][j - 1]));
        if (i > 1
            && j > 1
            && typed.charAt(i - 1) == meant.charAt(j - 2)
            && typed.charAt(i - 2) == meant.charAt(j - 1)) {
          distance[i][j] = Math.min(distance[i][j], distance[i - 2][j - 2] + 1);
        }
      }
    }
    return distance[typed.length()][meant.length()];
  }
}
