package io.holdfast.node;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.ListenAddress;
import io.holdfast.raft.ClusterOptions;
import io.holdfast.raft.PeerTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds and validates a node's cluster configuration.
 */
record ClusterSetting(ClusterOptions options) {
  private static final Logger log = LoggerFactory.getLogger(ClusterSetting.class);

  /**
 * Combines the builder's cluster settings, or returns null if none were given. Null arguments are unset.
 */
  static @Nullable ClusterSetting of(
      @Nullable String name,
      Map<String, InetSocketAddress> nodes,
      boolean begins,
      @Nullable String token,
      @Nullable PeerTls tls,
      @Nullable Duration electionTimeout) {
    if (name == null && nodes.isEmpty() && token == null) {
      if (tls != null) {
        throw new InvalidArgumentException(
            "there are certificates for the other nodes of a cluster, and no cluster: name its nodes, or leave them out");
      }
      if (electionTimeout != null) {
        throw new InvalidArgumentException(
            "there is an election time-out, and no cluster: name its nodes, or leave it out");
      }
      return null;
    }
    if (name == null) {
      throw new InvalidArgumentException(
          "%s: say which of them this node is"
              .formatted(
                  token == null
                      ? "a cluster of the nodes " + String.join(", ", new TreeSet<>(nodes.keySet()))
                      : "a node that joins the nodes of a cluster needs a name"));
    }
    if (nodes.isEmpty() && token == null) {
      throw new InvalidArgumentException(
          "node '%s' needs a cluster to be one of: name its nodes with their addresses, or join one with a token"
              .formatted(name));
    }
    if (token != null && begins) {
      throw new InvalidArgumentException(
          "node '%s' cannot begin a new cluster and join another one at once".formatted(name));
    }
    var options =
        token == null
            ? ClusterOptions.of(name, nodes)
            : ClusterOptions.join(name, token).knowing(nodes);
    if (tls != null) {
      options = options.tls(tls);
    }
    if (electionTimeout != null) {
      options = options.electionTimeout(electionTimeout);
    }
    return new ClusterSetting(begins ? options.begin() : options);
  }

  /**
 * Checks that the peer address can be bound and is not exposed without TLS (guarantee G41).
 */
  void check(boolean insecure) {
    InetSocketAddress told = options.own();
    var own = new InetSocketAddress(told.getHostString(), told.getPort());
    InetAddress host = own.getAddress();
    if (host == null) {
      throw new InvalidArgumentException(
          "node '%s' is to listen at %s, whose address cannot be found: use a name or an address of this machine"
              .formatted(options.self(), text(told)));
    }
    if (!host.isLoopbackAddress() && options.tls() == null && !insecure) {
      throw new InvalidArgumentException(
          "nodes speak to each other in clear, and %s of node '%s' can be reached from other machines: give each node a certificate (--cluster-tls-cert), use loopback, or --insecure where the network is trusted"
              .formatted(text(own), options.self()));
    }
    new ListenAddress(" for the other nodes", host.getHostAddress(), own).check();
  }

  /**
 * Rejects a client or HTTP address that equals the peer address.
 */
  void checkApart(String host, int port, String whom) {
    InetSocketAddress own = options.own();
    if (own.getPort() == port && own.getHostString().equals(host)) {
      throw new InvalidArgumentException(
          "node '%s' is to listen at %s for the other nodes and for %s: give each its own port"
              .formatted(options.self(), text(own), whom));
    }
  }

  /**
 * Warns about a two-node cluster, which tolerates no failure.
 */
  void warn() {
    if (options.nodes().size() == 2) {
      log.warn(
          "A cluster of two nodes serves nobody as soon as one of them is gone: three go on without one");
    }
  }

  
  private static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }
}
