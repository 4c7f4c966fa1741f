package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.engine.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("G32")
class VoterPlannerTest {
  private static final Set<Member> NOBODY = Set.of();

  /** {@code 1 2 3.1}: numbers, with an incarnation other than 0 behind a point. */
  private static Set<Member> members(String text) {
    return Arrays.stream(text.split(" "))
        .map(each -> each.split("\\.", 2))
        .map(parts ->
            new Member(
                Integer.parseInt(parts[0]), parts.length > 1 ? Integer.parseInt(parts[1]) : 0))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Set<Member> next(String voters, String wanted, Set<Member> reached) {
    return VoterPlanner.next(members(voters), members(wanted), reached::contains);
  }

  @Test
  void shouldPromoteOnlyReachableNodes() {
    assertEquals(members("1 2 3"), next("1 2 3", "1 2 3 4", NOBODY));
    assertEquals(members("1 2 3 4"), next("1 2 3", "1 2 3 4", members("4")));
  }

  @Test
  void shouldDemoteAnUnwantedVoterEvenIfUnreachable() {
    assertEquals(members("1 2"), next("1 2 3", "1 2", NOBODY));
    assertEquals(members("2 3"), next("1 2 3", "2 3", members("1 2 3")));
  }

  @Test
  void shouldRemoveADeadVoterOnceItsSuccessorIsReachable() {
    assertEquals(members("1 2 3"), next("1 2 3", "1 2.1 3", NOBODY));
    assertEquals(members("1 3"), next("1 2 3", "1 2.1 3", members("2.1")));
    assertEquals(members("1 2.1 3"), next("1 3", "1 2.1 3", members("2.1")));
    assertEquals(members("1 2.1 3"), next("1 2 2.1 3", "1 2.1 3", NOBODY));
  }

  /**
   * So that any two majorities have a node in common, also of reads that are confirmed meanwhile.
   */
  @Test
  void shouldChangeOneVoterAtATime() {
    assertEquals(members("1 2 3 4"), next("1 2 3", "1 2 3 4 5", members("4 5")));
    assertEquals(members("1 2 3 4 5"), next("1 2 3 4", "1 2 3 4 5", members("5")));
    assertEquals(members("2 3 4 5"), next("1 2 3 4 5", "3 4 5", NOBODY));
    assertEquals(members("1 2 3 4"), next("1 2 3", "2 4", members("4")));
  }

  @Test
  void shouldGrowFromOneVoterToThreeInOneStep() {
    assertEquals(members("1"), next("1", "1 2 3", members("2")));
    assertEquals(members("1 2 3"), next("1", "1 2 3", members("2 3")));
    assertEquals(members("1 2"), next("1", "1 2", members("2")));
  }

  @Test
  void shouldNeverRemoveTheLastVoter() {
    assertEquals(members("1"), next("1", "2", NOBODY));
  }

  @Test
  void shouldAddTheSuccessorFirstIfTheReplacedVoterIsReachableOrOneOfTwo() {
    assertEquals(members("1 2 2.1 3"), next("1 2 3", "1 2.1 3", members("2 2.1")));
    assertEquals(members("1 2 2.1"), next("1 2", "1 2.1", members("2.1")));
  }

  /** Any nodes, the leader and the successors among them, may be down at each step. */
  @ParameterizedTest
  @CsvSource({"1 2 3, 1 2 3.1", "1 2 3 4 5, 1 2 3 4 5.1", "1 2 3 4 5, 1 2 3 4.1 5.1"})
  void shouldSurviveDuringAHealWhatItSurvivedBefore(String before, String after) {
    Set<Member> wanted = members(after);
    var states = new ArrayList<>(List.of(members(before)));
    for (int i = 0; i < states.size(); i++) {
      Set<Member> voters = states.get(i);
      for (Set<Member> running : subsets(wanted)) {
        if (hasMajority(members(before), running)) {
          assertTrue(hasMajority(voters, running), running + " is no majority of " + voters);
        }
        Set<Member> next = VoterPlanner.next(voters, wanted, running::contains);
        assertTrue(next.size() >= 2 && Math.abs(next.size() - voters.size()) <= 1, next::toString);
        if (!states.contains(next)) {
          states.add(next);
        }
      }
      assertEquals(
          voters.equals(wanted),
          VoterPlanner.next(voters, wanted, wanted::contains).equals(voters));
    }
    assertTrue(states.contains(wanted));
  }

  private static boolean hasMajority(Set<Member> voters, Set<Member> running) {
    return voters.stream().filter(running::contains).count() > voters.size() / 2;
  }

  private static List<Set<Member>> subsets(Set<Member> all) {
    return IntStream.range(0, 1 << all.size())
        .mapToObj(bits ->
            all.stream()
                .filter(each -> ((bits >> (each.number() - 1)) & 1) == 1)
                .collect(Collectors.toSet()))
        .toList();
  }
}
