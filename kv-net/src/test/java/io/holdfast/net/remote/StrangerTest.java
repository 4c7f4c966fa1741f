package io.holdfast.net.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.net.server.ServerFixture;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An advertised address that now belongs to an unrelated server. */
@Timeout(60)
class StrangerTest {
  @Test
  @SuppressWarnings("try") // The store only has to be open.
  void shouldSendNothingToAnAdvertisedServerOfAnotherKind() throws Exception {
    try (var stranger = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        var served = ServerFixture.start()) {
      served.server().advertise(List.of("127.0.0.1:" + stranger.getLocalPort()));
      var options = RemoteOptions.to("nats://127.0.0.1:" + served.port()).user("app", "secret");
      try (var store = RemoteStore.connect(options.build())) {
        served.stop();

        assertEquals("", firstLineAfterGreeting(stranger));
      }
    }
  }

  private static String firstLineAfterGreeting(ServerSocket server) throws IOException {
    try (var client = server.accept()) {
      String info =
          "INFO {\"server_id\":\"S\",\"version\":\"2.11.0\",\"go\":\"go1.24\",\"proto\":1,"
              + "\"headers\":true,\"max_payload\":1024,\"auth_required\":true}\r\n";
      client.getOutputStream().write(info.getBytes(UTF_8));
      var lines = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      return Objects.requireNonNullElse(lines.readLine(), "");
    } catch (SocketException reset) {
      return "";
    }
  }
}
