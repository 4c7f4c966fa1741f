package io.holdfast.raft.internal.startup;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.internal.options.ClusterOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses where a node listens for its peers. That is its address in the member list, except on a
 * host that maps its own name to loopback, as Debian does, where no peer could reach that address.
 */
public final class PeerListenAddress {
  private PeerListenAddress() {}

  /**
   * Resolves the address, blocking on DNS.
   *
   * @throws InvalidArgumentException if the name is unknown, or is loopback and there is no TLS
   */
  public static InetSocketAddress of(ClusterOptions cluster) {
    return of(cluster, host -> new InetSocketAddress(host, 0).getAddress());
  }

  static InetSocketAddress of(
      ClusterOptions cluster, Function<String, @Nullable InetAddress> resolver) {
    InetSocketAddress own = cluster.own();
    String host = own.getHostString();
    InetAddress address = resolver.apply(host);
    if (address == null) {
      throw new InvalidArgumentException(
          "node '%s' cannot resolve its peer address %s: use a host name or address of this machine"
              .formatted(cluster.self(), own));
    }
    var listed = new InetSocketAddress(address, own.getPort());
    if (!address.isLoopbackAddress() || host.matches("(?i).*:.*|[0-9.]+|(.*[.])?localhost")) {
      return listed;
    }
    List<InetAddress> others =
        cluster.nodes().values().stream()
            .filter(other -> !other.equals(own))
            .map(other -> resolver.apply(other.getHostString()))
            .filter(Objects::nonNull)
            .toList();
    if (others.stream().anyMatch(InetAddress::isLoopbackAddress)) {
      return listed;
    }
    if (cluster.tls() != null) {
      return new InetSocketAddress(own.getPort());
    }
    if (others.isEmpty()) {
      return listed;
    }
    throw new InvalidArgumentException(
        ("the peer host '%s' of node '%s' resolves to %s on this machine, where the other nodes"
                + " cannot reach it: correct /etc/hosts, list IP addresses, or use TLS between nodes")
            .formatted(host, cluster.self(), address.getHostAddress()));
  }
}
