package io.holdfast.net.server.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testkit.internal.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests a server's resident memory per idle connection. {@code -Dholdfast.connections} sets their
 * number.
 */
@Timeout(300)
@Tag("extended")
class IdleConnectionsTest {
  private static final int CONNECTIONS = Integer.getInteger("holdfast.connections", 500);

  /** So that 10,000 of them take 300 MiB. */
  private static final long KIB_EACH = 30;

  /** Allows for the young generation, which any work may fill once, and for compiled code. */
  private static final long NOISE_KIB = 24 * 1024;

  private final ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);

  @Test
  void shouldUseLittleMemoryPerIdleConnection() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/status")), "resident memory is read from /proc");
    Process server = start();
    var clients = new ArrayList<SocketChannel>();
    try (BufferedReader out = server.inputReader(StandardCharsets.US_ASCII)) {
      int port = Integer.parseInt(out.readLine());
      // Excludes one-time costs: classes and the event loops' buffers.
      connect(clients, port, 100);
      long before = residentKib(server);

      connect(clients, port, CONNECTIONS);

      long taken = residentKib(server) - before;
      System.out.printf(
          "%d idle connections take %d KiB above the %d KiB of a server with 100, %.1f KiB each%n",
          CONNECTIONS, taken, before, (double) taken / CONNECTIONS);
      long limit = CONNECTIONS * KIB_EACH + NOISE_KIB;
      assertTrue(taken <= limit, taken + " KiB for " + CONNECTIONS + ", expected " + limit);
      assertEquals("PONG\r\n", ask(clients.get(0), "PING\r\n"), "still served");
    } finally {
      for (SocketChannel client : clients) {
        client.close();
      }
      server.destroyForcibly().waitFor(20, TimeUnit.SECONDS);
    }
  }

  /** With the memory settings of {@code ./holdfast server}. */
  private static Process start() throws IOException {
    return ChildJvm.with("-XX:+UseG1GC", "-Xms36m", "-Xmx512m")
        .process(IdleServer.class)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private void connect(List<SocketChannel> clients, int port, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      SocketChannel client = SocketChannel.open(address);
      clients.add(client);
      assertTrue(read(client).startsWith("INFO "));
      assertEquals("PONG\r\n", ask(client, hello(clients.size())));
    }
  }

  private static String hello(int number) {
    return "CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"protocol\":1,"
        + "\"lang\":\"java\",\"version\":\"2.25.1\"}\r\nSUB _INBOX.7QF3ZL0YJ3VZ4ZJ4TX7A"
        + number
        + ".* 1\r\nPING\r\n";
  }

  private String ask(SocketChannel client, String frames) throws IOException {
    client.write(ByteBuffer.wrap(frames.getBytes(StandardCharsets.US_ASCII)));
    return read(client);
  }

  /** Reads to the end of a line, which ends the server's message. */
  private String read(SocketChannel client) throws IOException {
    buffer.clear();
    do {
      assertTrue(client.read(buffer) > 0, "the connection was closed");
    } while (buffer.get(buffer.position() - 1) != '\n');
    return StandardCharsets.US_ASCII.decode(buffer.flip()).toString();
  }

  private static long residentKib(Process process) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
      if (line.startsWith("VmRSS:")) {
        return Long.parseLong(line.replaceAll("[^0-9]", ""));
      }
    }
    throw new IOException("process " + process.pid() + " has no resident memory, so it ended");
  }
}
