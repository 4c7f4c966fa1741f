package io.holdfast.console.internal.inspect;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.NodeFinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Distinguishes a leader that the reporting node cannot reach from a cluster without one. */
public final class UnreachableLeader {
  private UnreachableLeader() {}

  /** Returns a problem named after the leader if that sends heartbeats, but has not answered. */
  public static Optional<Problem> of(ClusterStatus status, List<NodeFinding> findings) {
    if (status.leader().isPresent()) {
      return Optional.empty();
    }
    for (ClusterStatus.NodeStatus node : status.nodes()) {
      List<String> followers =
          findings.stream()
              .filter(each -> each.kind().equals(NodeFinding.ACTIVE_LEADER))
              .filter(each -> each.text().equals(node.name()))
              .map(NodeFinding::node)
              .toList();
      // A node that has answered was elected only after the status was collected.
      if (!node.answers() && !followers.isEmpty()) {
        return Optional.of(
            new Problem(
                Problem.Kind.NODE_LINK_BROKEN,
                "",
                node.name(),
                "This node cannot reach the leader, %s at %s, whose heartbeats still arrive at %s"
                    .formatted(node.name(), node.address(), String.join(", ", followers)),
                "Examine that address and the link's firewall, MTU and load, and check",
                "holdfast cluster status",
                Map.of("view", "cluster")));
      }
    }
    return Optional.empty();
  }
}
