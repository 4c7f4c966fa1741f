package io.holdfast.cli.bench.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(30)
@SuppressWarnings("AddressSelection") // Literal addresses.
class NetworkTest {
  @Test
  void shouldRouteDirectlyWithoutADelay() {
    try (var network = new Network(Duration.ZERO)) {
      assertEquals("127.0.0.1:4222", network.route(4222));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldDelayBothDirectionsAndDeliverDataSentBeforeAClose() throws IOException {
    Duration delay = Duration.ofMillis(50);
    int port = FreePorts.find(1).get(0);
    try (var network = new Network(delay);
        var listener = new ServerSocket(port, 1, InetAddress.getByName(Network.DIRECT))) {
      assertEquals(Network.DELAYED + ":" + port, network.route(port));
      try (var client = new Socket(Network.DELAYED, port)) {
        long start = System.nanoTime();
        client.getOutputStream().write(new byte[] {1, 2, 3});
        try (var server = listener.accept()) {
          server.getOutputStream().write(server.getInputStream().readNBytes(3));
        }

        assertArrayEquals(new byte[] {1, 2, 3}, client.getInputStream().readAllBytes());
        assertTrue(System.nanoTime() - start >= delay.multipliedBy(2).toNanos());
      }
    }
  }
}
