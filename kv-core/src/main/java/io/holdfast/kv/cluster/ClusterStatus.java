package io.holdfast.kv.cluster;

import java.util.List;
import java.util.Optional;

/**
 * The status of a cluster as reported by its nodes. Immutable.
 *
 * @param cluster the cluster ID
 * @param version the member list version, incremented on each change; 0 until first written
 * @param term the highest Raft term reported
 * @param nodes the nodes, ordered by number
 */
public record ClusterStatus(String cluster, long version, long term, List<NodeStatus> nodes) {
  /** Copies the list. */
  public ClusterStatus {
    nodes = List.copyOf(nodes);
  }

  /** The role of a node in the cluster. */
  public enum Role {
    /** The Raft leader. */
    LEADER,
    /** A voting member that is not the leader. */
    FOLLOWER,
    /** A member that cannot vote yet because it has not started or is catching up. */
    JOINING,
    /** A node that was removed from the member list but is still a voter. */
    LEAVING,
    /** The role cannot be determined because there is no leader. */
    UNKNOWN
  }

  /**
   * The status of one node.
   *
   * @param name the configured name
   * @param number the node's number in the cluster, starting at 1
   * @param incarnation the number of times the node has been replaced
   * @param address the peer address
   * @param role the current role
   * @param answers whether the node responded
   * @param applied the last applied log index, or 0 if unreachable
   * @param release the software version, or empty if unreachable
   * @param clients the NATS client address as {@code HOST:PORT}, or empty if unreachable or not
   *     serving clients
   * @param ready whether the node responded and accepts writes, for which it needs disk space and
   *     contact with a leader, and must have caught up since it started
   * @param slowDisk whether the node reported that the syncs of its log are slow
   */
  public record NodeStatus(
      String name,
      int number,
      int incarnation,
      String address,
      Role role,
      boolean answers,
      long applied,
      String release,
      String clients,
      boolean ready,
      boolean slowDisk) {}

  /** Returns the leader, if any node reports that role. */
  public Optional<NodeStatus> leader() {
    return nodes.stream().filter(node -> node.role() == Role.LEADER).findFirst();
  }
}
