package io.holdfast.cli.support;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;

/** Suggests corrections for mistyped commands and options. */
public final class Spelling {
  /** Words of other tools, with the commands that may be meant, best first. */
  private static final Map<String, List<String>> SYNONYMS =
      Map.ofEntries(
          Map.entry("set", List.of("put", "kv put")),
          Map.entry("put", List.of("set", "kv put")),
          Map.entry("get", List.of("why", "observe", "kv get")),
          Map.entry("remove", List.of("del", "evict")),
          Map.entry("delete", List.of("remove", "evict")),
          Map.entry("rm", List.of("remove", "evict")),
          Map.entry("list", List.of("ls", "get", "status", "kv ls")),
          Map.entry("ls", List.of("get", "status", "kv ls")),
          Map.entry("release", List.of("evict", "resign")),
          Map.entry("unlock", List.of("evict", "lock evict")),
          Map.entry("status", List.of("why", "ls", "cluster status")),
          Map.entry("info", List.of("status", "why", "ls")),
          Map.entry("show", List.of("get", "status", "why", "ls")),
          Map.entry("log", List.of("history")),
          Map.entry("revert", List.of("rollback")),
          Map.entry("start", List.of("server")),
          Map.entry("init", List.of("cluster init")));

  private Spelling() {}

  /** Returns a question that names the subcommand probably meant, or an empty string. */
  public static String suggestion(CommandLine parent, String typed) {
    List<String> visible =
        parent.getSubcommands().entrySet().stream()
            .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
            .map(Map.Entry::getKey)
            .toList();
    return SYNONYMS.getOrDefault(typed, List.of()).stream()
        .filter(command -> visible.contains(command.split(" ", 2)[0]))
        .findFirst()
        .or(() -> closest(typed, visible))
        .map(Spelling::meant)
        .orElse("");
  }

  public static String meant(String like) {
    return ": did you mean '" + like + "'?";
  }

  /** Returns the closest word within one edit of {@code typed}, or two edits for a long word. */
  public static Optional<String> closest(String typed, Collection<String> words) {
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
