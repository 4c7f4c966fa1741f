package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.cluster.PeerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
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
 */
public record ClusterKeys(
    @Nullable String node,
    Map<String, InetSocketAddress> nodes,
    @Nullable String advertise,
    @Nullable PeerTls tls,
    @Nullable Duration electionTimeout) {
  static final ClusterKeys NONE = new ClusterKeys(null, Map.of(), null, null, null);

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
      return new ClusterKeys(null, Map.of(), advertise, null, null);
    }
    String node = cluster.text("node");
    SectionReader named = cluster.section("nodes");
    PeerTls tls = tls(cluster);
    Duration electionTimeout = cluster.duration(Duration.ofMillis(100), "election_timeout");
    cluster.rejectUnknownKeys();
    var nodes = new LinkedHashMap<String, InetSocketAddress>();
    if (named != null) {
      named
          .entries()
          .forEach(
              (name, at) ->
                  nodes.put(
                      name,
                      named.at(
                          at, name, () -> PeerAddress.parse("the node", named.text(at, name)))));
    }
    return new ClusterKeys(node, nodes, advertise, tls, electionTimeout);
  }

  private static @Nullable PeerTls tls(SectionReader cluster) {
    Node node = cluster.node("tls");
    if (node == null) {
      return null;
    }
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
