package io.holdfast.raft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.engine.Member;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G32")
class VoterPlannerTest {
  private static final Set<Member> NOBODY = Set.of();

  /** {@code 1 2 3.1}: numbers, with an incarnation other than 0 behind a point. */
  private static Set<Member> members(String text) {
    return Arrays.stream(text.split(" "))
        .map(each -> each.split("\\.", 2))
        .map(
            parts ->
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
  void shouldKeepAReplacedVoterUntilItsSuccessorJoins() {
    assertEquals(members("1 2 3"), next("1 2 3", "1 2.1 3", NOBODY));
    assertEquals(members("1 2 2.1 3"), next("1 2 3", "1 2.1 3", members("2.1")));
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
}
