package io.holdfast.raft.internal.cluster;

import io.holdfast.raft.internal.engine.Member;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Computes the next Raft configuration from the current and desired voters. Stateless, so a new
 * leader continues where the last one stopped.
 */
final class VoterPlanner {
  private static final Comparator<Member> ORDER =
      Comparator.comparingInt(Member::number).thenComparingInt(Member::incarnation);

  private VoterPlanner() {}

  /**
   * Returns the next voter set, or {@code voters} if no change is possible yet.
   *
   * <p>A node is added once it is reachable. If the voter that it replaces is unreachable, that one
   * is removed first, because it only raises the majority. At least two voters stay. Voters change
   * one at a time: JRaft confirms reads with only the new configuration during a change, which is
   * safe only if the majorities overlap. A sole voter can add several at once, and waits for two if
   * more are planned, because a two-voter cluster tolerates no failure.
   *
   * @param wanted the desired voters
   * @param reached tests whether a node is reachable
   */
  static Set<Member> next(Set<Member> voters, Set<Member> wanted, Predicate<Member> reached) {
    List<Member> coming =
        wanted.stream()
            .filter(each -> !voters.contains(each) && reached.test(each))
            .sorted(ORDER)
            .toList();
    if (voters.size() == 1 && wanted.size() > 2 && coming.size() == 1) {
      return voters;
    }
    Optional<Member> replaced =
        voters.stream()
            .filter(old -> coming.stream().anyMatch(each -> each.number() == old.number()))
            .filter(reached.negate())
            .min(ORDER);
    if (replaced.isPresent() && voters.size() > 2) {
      return without(voters, replaced.get());
    }
    if (!coming.isEmpty()) {
      return with(voters, voters.size() == 1 ? coming : coming.subList(0, 1));
    }
    return voters.stream()
        .filter(voter -> !wanted.contains(voter) && !isAwaited(voter, wanted, voters))
        .filter(voter -> voters.size() > 1)
        .min(ORDER)
        .map(leaving -> without(voters, leaving))
        .orElse(voters);
  }

  private static Set<Member> with(Set<Member> voters, List<Member> coming) {
    var next = new HashSet<Member>(voters);
    next.addAll(coming);
    return next;
  }

  private static Set<Member> without(Set<Member> voters, Member leaving) {
    var next = new HashSet<Member>(voters);
    next.remove(leaving);
    return next;
  }

  /** Returns whether the replacement for {@code voter} has yet to be added. */
  private static boolean isAwaited(Member voter, Set<Member> wanted, Set<Member> voters) {
    return wanted.stream()
        .anyMatch(each -> each.number() == voter.number() && !voters.contains(each));
  }
}
