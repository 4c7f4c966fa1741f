package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer.Health;
import io.holdfast.raft.internal.engine.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Combines the nodes' health reports into a cluster status. */
final class StatusAssembler {
  private StatusAssembler() {}

  static ClusterStatus of(String id, Roster roster, Map<Member, Health> reports) {
    long term = reports.values().stream().mapToLong(Health::term).max().orElse(0);
    // A deposed leader may still claim leadership in an older term.
    Member leader =
        reports.entrySet().stream()
            .filter(each -> each.getValue().leads())
            .max(Comparator.comparingLong(each -> each.getValue().term()))
            .map(Map.Entry::getKey)
            .orElse(null);
    Health leading = leader == null ? null : reports.get(leader);
    Set<Member> voters = leading == null ? Set.of() : leading.voters();
    var nodes = new ArrayList<NodeStatus>();
    for (ClusterNode node : roster.nodes()) {
      Role role = role(node.member(), leader, voters);
      nodes.add(
          status(node.name(), node.member(), node.address(), role, reports.get(node.member())));
    }
    voters.stream()
        .filter(voter -> !roster.members().contains(voter))
        .sorted(Comparator.comparingInt(Member::number))
        .forEach(voter -> nodes.add(leaving(roster, voter)));
    return new ClusterStatus(id, roster.version(), term, nodes);
  }

  private static Role role(Member member, @Nullable Member leader, Set<Member> voters) {
    if (leader == null) {
      return Role.UNKNOWN;
    }
    if (member.equals(leader)) {
      return Role.LEADER;
    }
    return voters.contains(member) ? Role.FOLLOWER : Role.JOINING;
  }

  private static NodeStatus leaving(Roster roster, Member voter) {
    String name = roster.node(voter.number()).map(ClusterNode::name).orElse(voter.toString());
    return status(name, voter, "", Role.LEAVING, null);
  }

  private static NodeStatus status(
      String name, Member member, String address, Role role, @Nullable Health health) {
    return new NodeStatus(
        name,
        member.number(),
        member.incarnation(),
        address,
        role,
        health != null,
        health == null ? 0 : health.applied(),
        health == null ? "" : health.release(),
        health == null ? "" : health.clients(),
        health != null && health.room(),
        health != null && health.disk() == DiskSpeed.SLOW);
  }
}
