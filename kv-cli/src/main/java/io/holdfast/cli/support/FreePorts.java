package io.holdfast.cli.support;

import io.holdfast.kv.UnavailableException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports for servers that must know each other's addresses before they start.
 *
 * <p>The ports are below the ephemeral range (from 32768 on Linux, 49152 elsewhere), so an outgoing
 * connection cannot take one while its server is down.
 */
public final class FreePorts {
  private static final int FIRST = 12_000;
  private static final int END = 32_000;
  private static final int MAX_TRIES = 10_000;

  private FreePorts() {}

  /** Returns {@code count} distinct ports that are currently free on 127.0.0.1. */
  public static List<Integer> find(int count) throws IOException {
    InetAddress loopback = InetAddress.getByAddress("127.0.0.1", new byte[] {127, 0, 0, 1});
    var held = new ArrayList<ServerSocket>();
    try {
      for (int tries = 0; held.size() < count; tries++) {
        if (tries == MAX_TRIES) {
          throw new UnavailableException(
              "cannot find %s free ports between %s and %s; stop the programs that use them"
                  .formatted(count, FIRST, END - 1));
        }
        // Keep the sockets open until the end, so that no port is chosen twice.
        take(ThreadLocalRandom.current().nextInt(FIRST, END), loopback).ifPresent(held::add);
      }
      return held.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }

  private static Optional<ServerSocket> take(int port, InetAddress at) throws IOException {
    try {
      return Optional.of(new ServerSocket(port, 1, at));
    } catch (BindException used) {
      return Optional.empty();
    }
  }
}
