package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * An entry in the member list. Immutable.
 *
 * @param name 1 to 64 letters, digits, '-' and '_'
 * @param member the Raft identity
 * @param host the peer host name or IP address
 * @param port the peer port, from 1 to 65535
 * @param claim the ID of the directory that joined as this node, or 0 if none has or it is an
 *     initial member
 */
public record ClusterNode(String name, Member member, String host, int port, long claim) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,63}");

  /** Validates the name and address. */
  public ClusterNode {
    checkName(name);
    checkAddress(name, host, port);
  }

  /** Validates a node name. */
  public static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidArgumentException(
          ("invalid node name '%s': expected 1 to 64 letters, digits, '-' and '_', "
                  + "starting with a letter or digit")
              .formatted(name));
    }
  }

  private static void checkAddress(String name, String host, int port) {
    if (port == 0) {
      throw new InvalidArgumentException(
          "node '%s' cannot use peer port 0: other nodes need a fixed port".formatted(name));
    }
    if (port < 0 || port > 0xffff || host.isBlank() || host.chars().anyMatch(c -> c <= ' ')) {
      throw new InvalidArgumentException(
          "node '%s' has the invalid peer address '%s:%s': expected HOST:PORT"
              .formatted(name, host, port));
    }
  }

  static ClusterNode at(String name, Member member, InetSocketAddress address) {
    return new ClusterNode(name, member, address.getHostString(), address.getPort(), 0);
  }

  /** Returns the unresolved address, so that DNS is queried on each connection. */
  public InetSocketAddress unresolved() {
    return InetSocketAddress.createUnresolved(host, port);
  }

  /** Returns the peer address as {@code HOST:PORT}. */
  public String address() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }

  boolean isAt(ClusterNode other) {
    return host.equals(other.host) && port == other.port;
  }

  ClusterNode moved(InetSocketAddress to) {
    return new ClusterNode(name, member, to.getHostString(), to.getPort(), claim);
  }

  ClusterNode renewed() {
    return new ClusterNode(
        name, new Member(member.number(), member.incarnation() + 1), host, port, 0);
  }

  ClusterNode claimed(long by) {
    return new ClusterNode(name, member, host, port, by);
  }
}
