package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.InvalidArgumentException;
import java.net.InetSocketAddress;

/** Parses peer addresses. */
public final class PeerAddress {
  private static final int MAX_PORT = 65_535;

  private PeerAddress() {}

  /**
   * Parses {@code HOST:PORT}, with IPv6 addresses in brackets, without resolving the host.
   *
   * @param who describes the address in error messages
   * @throws InvalidArgumentException if the text is malformed
   */
  public static InetSocketAddress parse(String who, String text) {
    int colon = text.lastIndexOf(':');
    int port = colon < 1 ? 0 : port(text.substring(colon + 1));
    if (port == 0) {
      throw new InvalidArgumentException(
          "%s has the invalid address '%s', expected HOST:PORT with a port from 1 to %s"
              .formatted(who, text, MAX_PORT));
    }
    return InetSocketAddress.createUnresolved(
        text.substring(0, colon).replaceAll("^\\[|\\]$", ""), port);
  }

  /** Returns the port, or 0 if invalid. */
  private static int port(String text) {
    try {
      int port = Integer.parseInt(text);
      return port >= 1 && port <= MAX_PORT ? port : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
