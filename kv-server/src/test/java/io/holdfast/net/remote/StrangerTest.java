package io.holdfast.net.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An advertised address that now belongs to an unrelated server. */
@Timeout(60)
class StrangerTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @Test
  @SuppressWarnings("try") // The store only has to be open.
  void shouldSendNothingToAnAdvertisedServerOutsideTheCluster() throws Exception {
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

  @Test
  void shouldFailOverOnlyToANodeWithTheSameClusterId() throws Exception {
    try (var log = new LogText();
        var first = node("ours");
        var other = node("theirs")) {
      first.server().advertise(List.of("127.0.0.1:" + other.port()));
      try (var store = RemoteStore.connect(RemoteOptions.to("127.0.0.1:" + first.port()).build())) {
        first.stop();
        Eventually.until(LONG, "a warning", () -> log.lines("is not part of the cluster") == 1);

        other.server().clusterStatus(status("ours"));

        assertEquals(List.of(), Eventually.once(LONG, UnavailableException.class, store::buckets));
      }
    }
  }

  private static ServerFixture node(String cluster) {
    var node = ServerFixture.start();
    node.server().clusterStatus(status(cluster));
    return node;
  }

  private static ClusterStatus status(String cluster) {
    return new ClusterStatus(cluster, 1, 1, List.of());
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
