package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.PortOffsets;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.server.internal.connection.ListenAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's loopback ports, which stay the same across restarts. Immutable.
 *
 * @param name the node's name
 * @param clients the client port
 * @param peers the port for other nodes
 * @param http the HTTP port
 */
record NodePorts(String name, int clients, int peers, int http) {
  /** The loopback address, matching the server's default. */
  static final String HOST = "127.0.0.1";

  /** Returns the highest first client port that leaves room for {@code count} nodes. */
  static int largestFirst(int count) {
    return 65_535 - PortOffsets.HTTP - (count - 1);
  }

  /** Assigns consecutive client ports from {@code first} to nodes n1, n2 and so on. */
  static List<NodePorts> from(int first, int count) {
    var all = new ArrayList<NodePorts>();
    for (int i = 0; i < count; i++) {
      int clients = first + i;
      all.add(
          new NodePorts(name(i), clients, clients + PortOffsets.PEER, clients + PortOffsets.HTTP));
    }
    return all;
  }

  /** Assigns ports that are currently free. */
  static List<NodePorts> free(int count) throws IOException {
    List<Integer> ports = FreePorts.find(3 * count);
    var all = new ArrayList<NodePorts>();
    for (int i = 0; i < count; i++) {
      all.add(new NodePorts(name(i), ports.get(3 * i), ports.get(3 * i + 1), ports.get(3 * i + 2)));
    }
    return all;
  }

  private static String name(int index) {
    return "n" + (index + 1);
  }

  private static InetAddress loopback() throws IOException {
    return InetAddress.getByAddress(HOST, new byte[] {127, 0, 0, 1});
  }

  /** Returns the client URL. */
  String url() {
    return "nats://" + HOST + ":" + clients;
  }

  /** Returns the base URL of the HTTP endpoints. */
  String httpUrl() {
    return "http://" + HOST + ":" + http;
  }

  /** Returns this node's entry for the {@code --cluster} option. */
  String peer() {
    return name + "=" + HOST + ":" + peers;
  }

  /**
   * Checks that the node's ports are available.
   *
   * @param remedy text to append to the error message
   */
  void check(String remedy) throws IOException {
    checkOne(" for clients of " + name, clients, remedy);
    checkOne(" for peers of " + name, peers, remedy);
    checkOne(" for HTTP endpoints of " + name, http, remedy);
  }

  boolean areFree() throws IOException {
    try {
      check("");
      return true;
    } catch (LocalFaultException inUse) {
      return false;
    }
  }

  private static void checkOne(String purpose, int port, String remedy) throws IOException {
    try {
      new ListenAddress(purpose, HOST, new InetSocketAddress(loopback(), port)).check();
    } catch (UnavailableException e) {
      throw new LocalFaultException(e.getMessage() + remedy, e);
    }
  }
}
