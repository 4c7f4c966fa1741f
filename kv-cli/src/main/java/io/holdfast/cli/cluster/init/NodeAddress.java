package io.holdfast.cli.cluster.init;

import io.holdfast.cli.support.PortOffsets;
import io.holdfast.kv.InvalidArgumentException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A node's name, host and client port. The other ports follow from that one. */
record NodeAddress(String name, String host, int port) {
  private static final int DEFAULT_PORT = 4222;
  private static final int MAX_PORT = 65_535 - PortOffsets.HTTP;
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern FORM =
      Pattern.compile(
          "(?:\\[([\\p{XDigit}.]*:[\\p{XDigit}:.]+)]|(\\p{Alnum}[\\p{Alnum}.-]{0,252}(?<![.-])))(?::(\\d{1,5}))?");

  /** Parses {@code HOST[:PORT]} for each node. Nodes on one host get consecutive default ports. */
  static List<NodeAddress> parse(List<String> arguments) {
    var nodes = new ArrayList<NodeAddress>();
    arguments.forEach(text -> nodes.add(parse(text, "n" + (nodes.size() + 1), nodes)));
    return nodes;
  }

  /** Parses the address of a node that must not collide with {@code others}. */
  static NodeAddress parse(String text, String name, List<NodeAddress> others) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw invalid(text);
    }
    String host = form.group(1) == null ? form.group(2) : form.group(1);
    int earlier =
        (int) others.stream().filter(node -> machine(node.host).equals(machine(host))).count();
    int port = form.group(3) == null ? DEFAULT_PORT + earlier : Integer.parseInt(form.group(3));
    boolean numeric = form.group(1) != null || host.matches("[\\d.]+");
    if (port < 1
        || port > MAX_PORT
        || (numeric && (literal(host) == null || host.matches("[0:.]+")))) {
      throw invalid(text);
    }
    var node = new NodeAddress(name, host, port);
    // A certificate for that host would also identify its holder as the other node.
    if (host.matches("(?i)n\\d+") && !host.equalsIgnoreCase(node.name)) {
      throw new InvalidArgumentException(
          "host '%s' would be node %s: list the hosts in the order n1, n2, n3, or use full names"
              .formatted(host, node.name));
    }
    for (String address : node.addresses()) {
      if (others.stream().anyMatch(other -> other.addresses().contains(address))) {
        throw new InvalidArgumentException(
            "two nodes would use " + address + ": give them different ports");
      }
    }
    return node;
  }

  /** Returns the node with this entry in a generated member list. */
  static NodeAddress ofPeer(String name, InetSocketAddress peer) {
    return new NodeAddress(name, peer.getHostString(), peer.getPort() - PortOffsets.PEER);
  }

  private List<String> addresses() {
    return List.of(client(), peer(), machine(host) + ":" + httpPort());
  }

  /** Nodes on different loopback addresses still share the address of their consoles. */
  private static String machine(String host) {
    return host.matches("127\\.[\\d.]+|::1|localhost") ? "127.0.0.1" : host;
  }

  private static InvalidArgumentException invalid(String text) {
    return new InvalidArgumentException(
        "'%s' is not a node's address: write the HOST or HOST:PORT that clients connect to, with a port up to %s and no underscore, which TLS forbids"
            .formatted(text, MAX_PORT));
  }

  /** Returns the bytes of an IP address, or null for a name. Never asks DNS. */
  static byte @Nullable [] literal(String host) {
    try {
      if (host.contains(":")) {
        return InetAddress.getByName("[" + host + "]").getAddress();
      }
      return IPV4.matcher(host).matches() ? InetAddress.getByName(host).getAddress() : null;
    } catch (UnknownHostException malformed) {
      return null;
    }
  }

  String client() {
    return at(port);
  }

  /** Returns the address to bind. A host may map its own name to loopback, as Debian does. */
  String listen() {
    return literal(host) == null && !host.equalsIgnoreCase("localhost")
        ? "0.0.0.0:" + port
        : client();
  }

  String peer() {
    return at(port + PortOffsets.PEER);
  }

  int httpPort() {
    return port + PortOffsets.HTTP;
  }

  private String at(int number) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + number;
  }
}
