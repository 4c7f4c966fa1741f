package io.holdfast.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A private loopback address for a test that must choose ports before binding them. No other
 * process uses the address, so a free port stays free. Requires all of 127.0.0.0/8, as on Linux.
 */
public final class OwnAddress {
  private final InetAddress address;

  private OwnAddress(InetAddress address) {
    this.address = address;
  }

  /** Returns a random address outside 127.0.0.x. */
  public static OwnAddress choose() {
    var random = ThreadLocalRandom.current();
    byte[] parts = {
      127, (byte) random.nextInt(1, 255), (byte) random.nextInt(256), (byte) random.nextInt(1, 255)
    };
    try {
      return new OwnAddress(InetAddress.getByAddress(parts));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a loopback address", e);
    }
  }

  /** Returns 127.0.0.1. It works on every platform, but other processes may take its ports. */
  public static OwnAddress shared() {
    return new OwnAddress(InetAddress.getLoopbackAddress());
  }

  /** Returns the numeric address, such as {@code 127.81.3.20}. */
  public String host() {
    return address.getHostAddress();
  }

  /** Returns {@code count} distinct free ports. */
  public List<InetSocketAddress> free(int count) throws IOException {
    var held = new ArrayList<ServerSocket>();
    var free = new ArrayList<InetSocketAddress>();
    try {
      for (int i = 0; i < count; i++) {
        // Keep the sockets open so that no port is returned twice.
        var socket = new ServerSocket(0, 1, address);
        held.add(socket);
        free.add(new InetSocketAddress(address, socket.getLocalPort()));
      }
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
    return free;
  }
}
