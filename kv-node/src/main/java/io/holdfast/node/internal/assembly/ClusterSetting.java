package io.holdfast.node.internal.assembly;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.net.server.internal.connection.ListenAddress;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.options.ClusterOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds and validates a node's cluster configuration. */
public record ClusterSetting(ClusterOptions options) {
  private static final Log log = Log.of(ClusterSetting.class);

  /**
   * Combines the builder's cluster settings, or returns null if none were given. Null arguments are
   * unset.
   */
  public static @Nullable ClusterSetting of(
      @Nullable String name,
      Map<String, InetSocketAddress> nodes,
      boolean begins,
      @Nullable String token,
      @Nullable PeerTls tls,
      @Nullable Duration electionTimeout) {
    if (name == null && nodes.isEmpty() && token == null) {
      if (tls != null) {
        throw new InvalidArgumentException(
            "peer certificates are configured without a cluster: list the cluster's nodes, "
                + "or remove the certificates");
      }
      if (electionTimeout != null) {
        throw new InvalidArgumentException(
            "an election timeout is configured without a cluster: list the cluster's nodes,"
                + " or remove the timeout");
      }
      return null;
    }
    if (name == null) {
      throw new InvalidArgumentException(
          "%s: specify this node's name"
              .formatted(
                  token == null
                      ? "the cluster has the nodes "
                          + String.join(", ", new TreeSet<>(nodes.keySet()))
                      : "joining a cluster requires a node name"));
    }
    if (nodes.isEmpty() && token == null) {
      throw new InvalidArgumentException(
          ("node '%s' has no cluster: list the cluster's nodes and addresses, or provide a"
                  + " join token")
              .formatted(name));
    }
    if (token != null && begins) {
      throw new InvalidArgumentException(
          "node '%s' cannot both bootstrap a new cluster and join an existing one".formatted(name));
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
   * Waits until this node's host name resolves to this machine. An orchestrator may register it
   * after the start, or still serve the address of the previous pod.
   */
  void awaitOwnName(Duration timeout) {
    awaitOwnName(timeout, host -> Optional.ofNullable(new InetSocketAddress(host, 0).getAddress()));
  }

  void awaitOwnName(Duration timeout, Function<String, Optional<InetAddress>> resolver) {
    String host = options.own().getHostString();
    long start = System.nanoTime();
    boolean logged = false;
    while (!resolver.apply(host).filter(found -> isLiteral(host) || isLocal(found)).isPresent()) {
      if (System.nanoTime() - start >= timeout.toNanos()) {
        throw new UnavailableException(
            "node '%s' cannot resolve its peer host '%s' to an address of this machine: check the name and DNS"
                .formatted(options.self(), host));
      }
      if (!logged) {
        logged = true;
        log.warn(
            "Waiting up to {} for this node's host name '{}' to resolve",
            DurationText.display(timeout),
            host);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(250);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new UnavailableException("interrupted while resolving " + host, e);
      }
    }
  }

  private static boolean isLiteral(String host) {
    return host.contains(":") || host.matches("[0-9.]+");
  }

  private static boolean isLocal(InetAddress address) {
    try (var probe = new ServerSocket(0, 1, address)) {
      return probe.isBound();
    } catch (IOException notLocal) {
      return false;
    }
  }

  /** Checks that the peer address can be bound and is not exposed without TLS. */
  void check(boolean insecure) {
    peerAddress(insecure).check();
  }

  /** Checks the peer address without binding it. */
  void checkSettings(boolean insecure) {
    var _ = peerAddress(insecure);
  }

  private ListenAddress peerAddress(boolean insecure) {
    InetSocketAddress told = options.own();
    var own = new InetSocketAddress(told.getHostString(), told.getPort());
    InetAddress host = own.getAddress();
    if (host == null) {
      throw new InvalidArgumentException(
          ("node '%s' cannot resolve its peer address %s: use a host name or address of "
                  + "this machine")
              .formatted(options.self(), text(told)));
    }
    if (!host.isLoopbackAddress() && options.tls() == null && !insecure) {
      throw new InvalidArgumentException(
          ("peer traffic is unencrypted, and address %s of node '%s' can be reached from "
                  + "other machines: give each node a certificate (--cluster-tls-cert), use "
                  + "loopback, or pass --insecure on a trusted network")
              .formatted(text(own), options.self()));
    }
    return new ListenAddress(" for the other nodes", host.getHostAddress(), own);
  }

  /** Rejects a client or HTTP address that equals the peer address. */
  void checkApart(String host, int port, String whom) {
    InetSocketAddress own = options.own();
    if (own.getPort() == port && own.getHostString().equals(host)) {
      throw new InvalidArgumentException(
          "node '%s' uses %s for both peers and %s: give each its own port"
              .formatted(options.self(), text(own), whom));
    }
  }

  /** Warns about a two-node cluster, which tolerates no failure. */
  void warn() {
    if (options.nodes().size() == 2) {
      log.warn(
          "A cluster of two nodes is unavailable if either fails; use three to tolerate "
              + "one failure");
    }
  }

  private static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }
}
