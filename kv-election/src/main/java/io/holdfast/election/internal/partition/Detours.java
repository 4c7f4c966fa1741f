package io.holdfast.election.internal.partition;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Places the partitions that have kept failing on some worker. Each still counts towards the share
 * of the worker on which it failed first. So a broken worker gets no others in exchange, and a
 * partition that fails everywhere moves no other. Not thread-safe.
 */
final class Detours {
  /** Bounds the moves when all tasks fail, as they do while their database is down. */
  private static final int MAX_TRIES = 3;

  private final Map<String, String> origins = new HashMap<>();

  /**
   * Returns the failed partitions that each member gets.
   *
   * @param known the partitions that each live member can work on
   * @param current the shares so far
   * @param failed the partitions that have failed on each member
   */
  Map<String, Set<String>> place(
      Set<String> partitions,
      Map<String, Set<String>> known,
      Map<String, Set<String>> current,
      Map<String, Set<String>> failed) {
    var members = List.copyOf(new TreeSet<>(known.keySet()));
    var triedBy = new TreeMap<String, Set<String>>();
    var load = new HashMap<String, Integer>();
    for (String member : members) {
      Set<String> failures = failed.getOrDefault(member, Set.of());
      load.put(member, current.getOrDefault(member, Set.of()).size() + failures.size());
      for (String partition : failures) {
        if (partitions.contains(partition) && has(known, member, partition)) {
          triedBy.computeIfAbsent(partition, name -> new TreeSet<>()).add(member);
        }
      }
    }
    origins.keySet().retainAll(triedBy.keySet());
    origins.values().retainAll(known.keySet());
    var placed = new HashMap<String, Set<String>>();
    triedBy.forEach(
        (partition, tried) -> {
          origins.putIfAbsent(partition, tried.iterator().next());
          var untried =
              members.stream()
                  .filter(member -> has(known, member, partition) && !tried.contains(member))
                  .toList();
          boolean lastTry = !untried.isEmpty() && tried.size() >= MAX_TRIES - 1;
          String chosen =
              Collections.min(
                  untried.isEmpty() ? tried : choices(partition, tried, untried, current),
                  Comparator.comparing((String member) -> !has(current, member, partition))
                      .thenComparing(member -> lastTry ? suspicion(failed, member) : 0)
                      .thenComparing(member -> load.getOrDefault(member, 0)));
          load.merge(chosen, has(current, chosen, partition) ? 0 : 1, Integer::sum);
          placed.computeIfAbsent(chosen, member -> new HashSet<>()).add(partition);
        });
    return placed;
  }

  /** After the last try, a partition stays with a worker on which it fails. */
  private static Collection<String> choices(
      String partition, Set<String> tried, List<String> untried, Map<String, Set<String>> current) {
    boolean stays = tried.stream().anyMatch(member -> has(current, member, partition));
    return stays && tried.size() >= MAX_TRIES ? tried : untried;
  }

  /**
   * Several failures suggest a broken worker, but one may be the partition's fault. Only the last
   * try asks, because early in an outage all partitions would go to the last worker to report it.
   */
  private static int suspicion(Map<String, Set<String>> failed, String member) {
    return Math.min(failed.getOrDefault(member, Set.of()).size(), 2);
  }

  private static boolean has(Map<String, Set<String>> sets, String member, String partition) {
    return sets.getOrDefault(member, Set.of()).contains(partition);
  }

  /** Returns how many of the partitions that were last placed count towards a member's share. */
  int countedFor(String member) {
    return Collections.frequency(origins.values(), member);
  }
}
