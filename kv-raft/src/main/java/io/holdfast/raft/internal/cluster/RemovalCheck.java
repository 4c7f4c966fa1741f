package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import java.util.List;

/**
 * Checks whether a node can be removed safely.
 *
 * @param status the cluster status for the member list being changed
 */
record RemovalCheck(ClusterStatus status, String name) {

  int number() {
    return status.nodes().stream()
        .filter(node -> node.name().equals(name))
        .mapToInt(NodeStatus::number)
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns the member list without the node.
   *
   * @throws InvalidArgumentException if too few voters would remain
   * @throws UnavailableException if removal is temporarily unsafe
   */
  Roster from(Roster now) {
    Roster left = now.without(name);
    if (status.version() != now.version()) {
      throw retryableFailure("the member list is being modified concurrently");
    }
    if (status.leader().isEmpty()) {
      throw retryableFailure("there is no leader");
    }
    for (NodeStatus node : status.nodes()) {
      if (node.role() == Role.LEAVING && !node.name().equals(name)) {
        throw retryableFailure(node.name() + " is still being removed");
      }
    }
    requireQuorum();
    return left;
  }

  private UnavailableException retryableFailure(String reason) {
    return new UnavailableException(
        "cannot remove '%s' now: %s; nothing was changed, try again in a moment"
            .formatted(name, reason));
  }

  /** Requires at least two voters to remain when removing a voter, and a reachable majority. */
  private void requireQuorum() {
    List<NodeStatus> staying =
        status.nodes().stream()
            .filter(node -> node.role() == Role.LEADER || node.role() == Role.FOLLOWER)
            .toList();
    List<NodeStatus> left = staying.stream().filter(node -> !node.name().equals(name)).toList();
    if (left.size() < staying.size() && staying.size() <= 2) {
      throw new InvalidArgumentException(
          "cannot remove '%s': it is one of the last %s voters; add another node first"
              .formatted(name, staying.size()));
    }
    long answering = left.stream().filter(NodeStatus::answers).count();
    if (answering * 2 <= left.size()) {
      throw new UnavailableException(
          ("removing '%s' would leave %s voters, of which only %s are reachable: no "
                  + "majority; nothing was changed, restore the other nodes first")
              .formatted(name, left.size(), answering));
    }
  }
}
