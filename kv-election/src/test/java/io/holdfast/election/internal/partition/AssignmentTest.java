package io.holdfast.election.internal.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G50")
class AssignmentTest {
  private static Set<String> partitions(int count) {
    return IntStream.range(0, count).mapToObj(i -> "p" + i).collect(Collectors.toSet());
  }

  private static Map<String, Set<String>> allKnow(Set<String> partitions, int members) {
    return IntStream.range(0, members)
        .boxed()
        .collect(Collectors.toMap(i -> "m" + i, i -> partitions));
  }

  private static Map<String, Set<String>> assign(
      Set<String> all, Map<String, Set<String>> known, Map<String, Set<String>> current) {
    return assign("tenants", all, known, current);
  }

  private static Map<String, Set<String>> assign(
      String set,
      Set<String> all,
      Map<String, Set<String>> known,
      Map<String, Set<String>> current) {
    var members = new HashMap<String, Assignment.Member>();
    known.forEach((id, names) ->
        members.put(
            id, new Assignment.Member(names, current.getOrDefault(id, Set.of()), Set.of())));
    return Assignment.of(set, all, members);
  }

  @Test
  void shouldSpreadPartitionsWithSimilarNamesOverMembersThatJoinInTurn() {
    var all = new HashSet<String>();
    for (String kind : List.of("export-", "notify-", "refresh-")) {
      IntStream.range(0, 100).forEach(i -> all.add(kind + i));
    }
    for (int set = 0; set < 50; set++) {
      Map<String, Set<String>> shares = Map.of();
      for (int members = 1; members <= 3; members++) {
        shares = assign("set-" + set, all, allKnow(all, members), shares);
      }

      for (Set<String> share : shares.values()) {
        assertEquals(
            33, (int) share.stream().filter(name -> name.startsWith("export-")).count(), 15);
      }
    }
  }

  @Test
  void shouldSpreadManySmallSetsOverMembersWithStableNames() {
    var one = partitions(1);
    var counts = new HashMap<String, Integer>();
    for (int set = 0; set < 300; set++) {
      assign("set-" + set, one, allKnow(one, 3), Map.of())
          .forEach((member, share) -> counts.merge(member, share.size(), Integer::sum));
    }

    counts.values().forEach(count -> assertEquals(100, count, 30, counts::toString));
  }

  private static int kept(Map<String, Set<String>> before, Map<String, Set<String>> after) {
    return after.entrySet().stream()
        .mapToInt(share ->
            (int)
                share.getValue().stream()
                    .filter(before.getOrDefault(share.getKey(), Set.of())::contains)
                    .count())
        .sum();
  }

  private static Map<String, Set<String>> randomShares(
      SplittableRandom random, int partitions, int members) {
    var shares = new HashMap<String, Set<String>>();
    for (int i = 0; i < partitions; i++) {
      // Skewed, so that some members start with far too many.
      int member = random.nextInt(1 + random.nextInt(members));
      shares.computeIfAbsent("m" + member, id -> new HashSet<>()).add("p" + i);
    }
    return shares;
  }

  private static void assertEachAssignedOnce(
      Map<String, Set<String>> known, Map<String, Set<String>> shares, String seed) {
    var all = new HashSet<String>();
    shares.forEach((member, share) -> {
      assertTrue(known.get(member).containsAll(share), seed);
      share.forEach(partition -> assertTrue(all.add(partition), seed));
    });
    assertEquals(
        known.values().stream().flatMap(Set::stream).collect(Collectors.toSet()), all, seed);
  }

  @Test
  void shouldMoveOnlyAQuarterOfThePartitionsWhenAFourthMemberJoins() {
    var all = partitions(64);
    var three = assign(all, allKnow(all, 3), Map.of());

    var four = assign(all, allKnow(all, 4), three);

    assertEquals(48, kept(three, four));
    assertEquals(16, four.get("m3").size());
  }

  @Test
  void shouldBalancePartitionsWithTheFewestMovesFromAnyAssignment() {
    for (int seed = 0; seed < 2000; seed++) {
      var random = new SplittableRandom(seed);
      var all = partitions(random.nextInt(60));
      var known = allKnow(all, random.nextInt(1, 9));
      var before = randomShares(random, random.nextInt(60), random.nextInt(1, 9));

      var after = assign(all, known, before);

      assertEachAssignedOnce(known, after, "seed " + seed);
      var sizes = after.values().stream().mapToInt(Set::size).summaryStatistics();
      assertTrue(sizes.getMax() - sizes.getMin() <= 1, "seed " + seed);
      int even = all.size() / known.size();
      int[] had =
          known.keySet().stream()
              .mapToInt(id ->
                  (int) before.getOrDefault(id, Set.of()).stream().filter(all::contains).count())
              .toArray();
      long larger =
          Math.min(all.size() % known.size(), IntStream.of(had).filter(n -> n > even).count());
      long mostKept = IntStream.of(had).map(n -> Math.min(n, even)).sum() + larger;
      assertEquals(mostKept, kept(before, after), "seed " + seed);
    }
  }

  @Test
  void shouldBalanceOptimallyWhenMembersDeclareDifferentPartitions() {
    for (int seed = 0; seed < 1500; seed++) {
      var random = new SplittableRandom(seed);
      var all = partitions(random.nextInt(1, 9));
      var known = new HashMap<String, Set<String>>();
      for (int i = random.nextInt(2, 5); i > 0; i--) {
        known.put(
            "m" + i, all.stream().filter(p -> random.nextBoolean()).collect(Collectors.toSet()));
      }

      var shares = assign(all, known, randomShares(random, all.size(), 5));

      assertEachAssignedOnce(known, shares, "seed " + seed);
      assertEquals(
          leastSumOfSquares(
              new ArrayList<>(all), List.copyOf(known.values()), new int[known.size()]),
          shares.values().stream().mapToInt(share -> share.size() * share.size()).sum(),
          "seed " + seed);
      assertEquals(shares, assign(all, known, shares), "seed " + seed);
    }
  }

  private static int leastSumOfSquares(List<String> rest, List<Set<String>> known, int[] sizes) {
    if (rest.isEmpty()) {
      return IntStream.of(sizes).map(size -> size * size).sum();
    }
    var others = rest.subList(1, rest.size());
    int least = Integer.MAX_VALUE;
    for (int i = 0; i < sizes.length; i++) {
      if (known.get(i).contains(rest.get(0))) {
        sizes[i]++;
        least = Math.min(least, leastSumOfSquares(others, known, sizes));
        sizes[i]--;
      }
    }
    return least == Integer.MAX_VALUE ? leastSumOfSquares(others, known, sizes) : least;
  }

  @Test
  void shouldAssignAPartitionOnceIfTwoMembersPreviouslyOwnedIt() {
    var all = partitions(4);

    var shares = assign(all, allKnow(all, 2), Map.of("m0", all, "m1", all));

    assertEachAssignedOnce(allKnow(all, 2), shares, "");
  }
}
