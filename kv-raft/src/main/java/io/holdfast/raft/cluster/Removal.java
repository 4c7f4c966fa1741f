package io.holdfast.raft.cluster;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import java.util.List;

/**
 * Checks whether a node can be removed safely.
 * @param status the cluster status for the member list being changed
 */
record Removal(ClusterStatus status, String name) {
  
  int number() {
    return status.nodes().stream()
        .filter(node -> node.name().equals(name))
        .mapToInt(NodeStatus::number)
        .findFirst()
        .orElseThrow();
  }

  /**
 * Returns the member list without the node.
 * @throws InvalidArgumentException if too few voters would remain
 * @throws UnavailableException if removal is temporarily unsafe
 */
  Roster from(Roster now) {
    Roster left = now.without(name);
    if (status.version() != now.version()) {
      throw notNow("others are changing the list of nodes");
    }
    if (status.leader().isEmpty()) {
      throw notNow("nobody leads");
    }
    for (NodeStatus node : status.nodes()) {
      if (node.role() == Role.LEAVING && !node.name().equals(name)) {
        throw notNow(node.name() + " still has the vote that it is to lose");
      }
    }
    requireRest();
    return left;
  }

  private UnavailableException notNow(String why) {
    return new UnavailableException(
        "'%s' is not removed now: %s; nothing was changed, try again in a moment"
            .formatted(name, why));
  }

  /**
 * Requires at least two voters to remain when removing a voter, and a reachable majority.
 */
  private void requireRest() {
    List<NodeStatus> staying =
        status.nodes().stream()
            .filter(node -> node.role() == Role.LEADER || node.role() == Role.FOLLOWER)
            .toList();
    List<NodeStatus> left = staying.stream().filter(node -> !node.name().equals(name)).toList();
    if (left.size() < staying.size() && staying.size() <= 2) {
      throw new InvalidArgumentException(
          "'%s' is one of the last %d nodes with a vote: removing it would leave nobody to go on with; add another one first"
              .formatted(name, staying.size()));
    }
    long answering = left.stream().filter(NodeStatus::answers).count();
    if (answering * 2 <= left.size()) {
      throw new UnavailableException(
          "without '%s' the cluster has %d nodes with a vote, of which %d answer: no majority, and nothing was changed; bring the others back first"
              .formatted(name, left.size(), answering));
    }
  }
}
