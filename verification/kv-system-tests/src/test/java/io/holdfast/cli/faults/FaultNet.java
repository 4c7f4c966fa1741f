package io.holdfast.cli.faults;

import io.holdfast.simulation.support.FaultProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The addresses of three nodes and a spare one, with a {@link FaultProxy} for each direction
 * between them. All nodes use the same host names, and each has its own hosts file. Confined to the
 * thread that runs the mix.
 */
final class FaultNet implements AutoCloseable {
  private static final int NODES = FaultCluster.SPARE;

  private final Path directory;
  private final String net;
  private final int[] peerPorts = new int[NODES + 1];
  private final int[] movedPorts = new int[NODES + 1];
  private final int[] clientPorts = new int[NODES + 1];
  private final Map<String, FaultProxy> links = new HashMap<>();
  private final Map<Integer, FaultProxy> clientLinks = new HashMap<>();
  private int distanceMillis;

  private FaultNet(Path directory) {
    this.directory = directory;
    var random = ThreadLocalRandom.current();
    this.net = "127." + random.nextInt(1, 255) + "." + random.nextInt(256) + ".";
  }

  /** Opens all proxies, and writes the hosts files to {@code directory}. */
  static FaultNet open(Path directory) throws IOException {
    var net = new FaultNet(directory);
    try {
      net.findPorts();
      net.openLinks();
      for (int node = 1; node <= NODES; node++) {
        net.writeHosts(node);
      }
      return net;
    } catch (IOException | RuntimeException e) {
      net.close();
      throw e;
    }
  }

  private void findPorts() throws IOException {
    var held = new ArrayList<ServerSocket>();
    try {
      for (int node = 1; node <= NODES; node++) {
        for (int[] ports : List.of(peerPorts, movedPorts, clientPorts)) {
          // All ports stay bound until the last is chosen, so that none is chosen twice.
          var socket = new ServerSocket(0, 1, InetAddress.getByName(host(node)));
          held.add(socket);
          ports[node] = socket.getLocalPort();
        }
      }
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  private void openLinks() throws IOException {
    for (int from = 1; from <= NODES; from++) {
      int clients = clientPorts[from];
      clientLinks.put(from, new FaultProxy(at(proxy(0, from), clients), at(host(from), clients)));
      for (int to = 1; to <= NODES; to++) {
        if (from != to) {
          int port = peerPorts[to];
          links.put(from + ">" + to, new FaultProxy(at(proxy(from, to), port), at(host(to), port)));
          int moved = movedPorts[to];
          links.put(
              from + ">moved " + to,
              new FaultProxy(at(proxy(from, to), moved), at(host(to), moved)));
        }
      }
    }
  }

  private static InetSocketAddress at(String host, int port) throws IOException {
    return new InetSocketAddress(InetAddress.getByName(host), port);
  }

  private void writeHosts(int node) throws IOException {
    var lines = new StringBuilder("127.0.0.1 localhost\n");
    for (int other = 1; other <= NODES; other++) {
      lines
          .append(other == node ? host(node) : proxy(node, other))
          .append(" n" + other + ".test\n");
    }
    Files.writeString(hosts(node), lines);
  }

  private String proxy(int from, int to) {
    return net + (100 + 10 * from + to);
  }

  /** Returns this node's hosts file. */
  Path hosts(int node) {
    return directory.resolve("n" + node + ".hosts");
  }

  /** A node's own address, which its clients use. */
  String host(int node) {
    return net + node;
  }

  /** Returns the client address that a node advertises, which leads through {@link #clientLink}. */
  String advertised(int node) {
    return proxy(0, node) + ":" + clientPorts[node];
  }

  FaultProxy clientLink(int node) {
    return Objects.requireNonNull(clientLinks.get(node));
  }

  int clientPort(int node) {
    return clientPorts[node];
  }

  /** Returns a node's usual peer address, or the one that it can move to. */
  String peerAddress(int node, boolean moved) {
    return "n" + node + ".test:" + (moved ? movedPorts : peerPorts)[node];
  }

  /** Returns the {@code --cluster} list, in which the node {@code moved}, unless 0, has moved. */
  String names(int moved) {
    var names = new ArrayList<String>();
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      names.add("n" + node + "=" + peerAddress(node, node == moved));
    }
    return String.join(",", names);
  }

  FaultProxy link(int from, int to) {
    return Objects.requireNonNull(links.get(from + ">" + to));
  }

  Stream<FaultProxy> links() {
    return links.values().stream();
  }

  /** Delays each direction between the nodes. This is no fault, so {@link #heal} keeps it. */
  void distance(int millis) {
    distanceMillis = millis;
    links().forEach(link -> link.delay(millis));
  }

  boolean isDistant() {
    return distanceMillis > 0;
  }

  /** Ends all link faults. With {@code reset}, the nodes must reconnect to each other. */
  void heal(boolean reset) {
    if (reset) {
      links().forEach(FaultProxy::cut);
    }
    links().forEach(FaultProxy::heal);
    distance(distanceMillis);
    clientLinks.values().forEach(FaultProxy::heal);
  }

  @Override
  public void close() throws IOException {
    for (FaultProxy link : links.values()) {
      link.close();
    }
    for (FaultProxy link : clientLinks.values()) {
      link.close();
    }
  }
}
