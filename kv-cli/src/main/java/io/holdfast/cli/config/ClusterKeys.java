package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.cluster.PeerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Cluster settings from flags or the configuration file. Unset values are null or empty. Immutable.
 *
 * @param node this node's name
 * @param nodes the peer address of each node, by name
 * @param advertise the client address that other nodes advertise for this node
 * @param tls the TLS settings for traffic between nodes
 * @param electionTimeout how long followers wait for a silent leader
 * @param name the cluster name reported to NATS clients
 */
public record ClusterKeys(
    @Nullable String node,
    Map<String, InetSocketAddress> nodes,
    @Nullable String advertise,
    @Nullable PeerTls tls,
    @Nullable Duration electionTimeout,
    @Nullable String name) {
  private static final String NEEDS_NODES =
      "does not name the members: list all of them, as in cluster { nodes { n1: \"HOST:PORT\", n2: … } }";

  static final ClusterKeys NONE = new ClusterKeys(null, Map.of(), null, null, null, null);

  public ClusterKeys {
    nodes = Map.copyOf(nodes);
  }

  /**
   * Parses {@code client_advertise} and the {@code cluster} section: {@code node}, {@code nodes},
   * {@code tls} and {@code election_timeout}.
   */
  static ClusterKeys of(SectionReader fields) {
    String advertise = fields.text("client_advertise");
    SectionReader cluster = fields.section("cluster");
    if (cluster == null) {
      return new ClusterKeys(null, Map.of(), advertise, null, null, null);
    }
    String node = cluster.text("node");
    SectionReader named = cluster.section("nodes");
    PeerTls tls = cluster.optional(section -> tls(cluster, section), "tls");
    Duration electionTimeout = cluster.duration(Duration.ofMillis(100), "election_timeout");
    String clusterName = cluster.text("name");
    String serverName = fields.text("server_name");
    var nodes = new LinkedHashMap<String, InetSocketAddress>();
    if (named != null) {
      named
          .entries()
          .forEach(
              (name, at) -> nodes.putAll(named.attempt(() -> member(named, name, at), Map.of())));
    }
    Node routes = cluster.node("routes");
    if (named == null && routes != null) {
      nodes.putAll(
          cluster.attempt(
              () -> routes(cluster, routes, node == null ? serverName : node), Map.of()));
    } else {
      cluster.ignore("routes", " (cluster.nodes applies)");
    }
    for (String key : List.of("listen", "host", "net", "port")) {
      Node address = cluster.node(key);
      if (address != null && named == null && routes == null) {
        cluster.report(address, key, NEEDS_NODES);
      }
      cluster.ignore(key, " (a node listens on its address in the member list)");
    }
    cluster.rejectUnknownKeys();
    return new ClusterKeys(
        node == null && !nodes.isEmpty() ? serverName : node,
        nodes,
        advertise,
        tls,
        electionTimeout,
        clusterName);
  }

  private static Map<String, InetSocketAddress> member(SectionReader nodes, String name, Node at) {
    String value = at instanceof Node.Text address ? address.text() : "";
    return Map.of(
        name, nodes.at(at, name, value, () -> PeerAddress.parse("the node", nodes.text(at, name))));
  }

  /**
   * Derives the members from routes whose host names begin with the server names, as in a
   * StatefulSet. Other routes may list only some members, which is not enough to agree on a quorum.
   */
  private static Map<String, InetSocketAddress> routes(
      SectionReader cluster, Node routes, @Nullable String self) {
    var nodes = new HashMap<String, InetSocketAddress>();
    List<String> urls = cluster.texts(routes, "routes");
    for (String url : urls) {
      if (url.contains("@")) {
        throw cluster.error(
            routes, "routes", "contains credentials: authenticate the nodes with cluster.tls");
      }
      InetSocketAddress address =
          cluster.at(
              routes,
              "routes",
              url,
              () -> PeerAddress.parse("the route", url.replaceFirst("^[a-z-]+://", "")));
      nodes.put(address.getHostString().replaceFirst("[.].*", ""), address);
    }
    if (nodes.size() < Math.max(2, urls.size()) || !nodes.containsKey(self)) {
      throw cluster.error(routes, "routes", NEEDS_NODES);
    }
    return nodes;
  }

  private static PeerTls tls(SectionReader cluster, Node node) {
    SectionReader keys = cluster.section(node, "tls");
    var tls =
        new PeerTls(
            keys.requiredPath(node, "ca_file"),
            keys.requiredPath(node, "cert_file"),
            keys.requiredPath(node, "key_file"));
    keys.rejectUnknownKeys();
    return tls;
  }

  /**
   * Parses {@code n1=HOST:PORT,n2=HOST:PORT,…}.
   *
   * @throws InvalidArgumentException if the list is malformed
   */
  public static Map<String, InetSocketAddress> nodes(String list) {
    var nodes = new LinkedHashMap<String, InetSocketAddress>();
    for (String each : list.split(",", -1)) {
      String text = each.strip();
      int equals = text.indexOf('=');
      if (equals < 1) {
        throw new InvalidArgumentException(
            "invalid --cluster entry '%s', expected NAME=HOST:PORT, as in n1=10.0.0.1:6222,n2=…"
                .formatted(text));
      }
      String name = text.substring(0, equals);
      if (nodes.put(name, PeerAddress.parse("--cluster: node " + name, text.substring(equals + 1)))
          != null) {
        throw new InvalidArgumentException(
            "--cluster names node '%s' twice: give each its own name".formatted(name));
      }
    }
    return nodes;
  }
}
