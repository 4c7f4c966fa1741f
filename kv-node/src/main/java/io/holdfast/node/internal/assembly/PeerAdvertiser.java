package io.holdfast.node.internal.assembly;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.net.server.internal.NatsServer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Advertises the client addresses of reachable nodes in {@code INFO} {@code connect_urls}, for
 * failover. The leader comes first, so that clients learn of leader changes. Thread-safe.
 */
final class PeerAdvertiser {

  private List<String> advertised = List.of();
  private volatile String leader = "";
  private volatile String cluster = "";

  /** Returns the cluster's ID, or an empty string while it is unknown. */
  String cluster() {
    return cluster;
  }

  /** Sets the stored ID, because clients connect before the first status has been read. */
  void setCluster(String id) {
    cluster = id;
  }

  /** Returns the leader's client address, or an empty string if it is this node or unknown. */
  String leader() {
    return leader;
  }

  /**
   * Advertises the nodes of {@code status} through {@code server}, whose client address is {@code
   * own}.
   */
  void advertise(ClusterStatus status, NatsServer server, String own) {
    List<String> now =
        status.nodes().stream()
            .filter(node -> !node.clients().isEmpty())
            .sorted(Comparator.comparing(node -> node.role() != Role.LEADER))
            .map(NodeStatus::clients)
            .toList();
    cluster = status.cluster();
    if (status.leader().isEmpty()) {
      // This node may be the one that is cut off, and clients forget what is not advertised.
      now = Stream.concat(advertised.stream(), now.stream()).distinct().toList();
    }
    String leads =
        status.nodes().stream()
            .filter(node -> node.role() == Role.LEADER && !node.clients().equals(own))
            .map(NodeStatus::clients)
            .findFirst()
            .orElse("");
    if (!now.equals(advertised) || !leads.equals(leader)) {
      advertised = now;
      leader = leads;
      server.advertise(now);
    }
  }
}
