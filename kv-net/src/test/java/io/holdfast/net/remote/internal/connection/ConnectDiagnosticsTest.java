package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What a caller reads when no server could be reached. */
class ConnectDiagnosticsTest {
  @Test
  void shouldDiagnoseAnUnknownHost() {
    String said = said("nats://no-such-host.invalid:4222");

    assertEquals(
        "cannot connect to nats://no-such-host.invalid:4222: host 'no-such-host.invalid' is unknown, check its spelling",
        said);
  }

  @Test
  void shouldDiagnoseAClosedPort() throws IOException {
    int free;
    try (var probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      free = probe.getLocalPort();
    }

    String said = said("nats://127.0.0.1:" + free);

    assertTrue(said.contains("nothing listens on port " + free + " of host '127.0.0.1'"), said);
  }

  @Test
  void shouldDiagnoseAServerThatIsNotNats() throws IOException {
    try (var mute = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      String said = said("nats://127.0.0.1:" + mute.getLocalPort());

      assertTrue(said.contains("the port is open, but no NATS handshake completed"), said);
      assertTrue(said.contains("within 200 ms"), said);
    }
  }

  private static String said(String url) {
    var options = RemoteOptions.to(url).connectTimeout(Duration.ofMillis(200)).build();
    var failure = assertThrows(UnavailableException.class, () -> RemoteStore.connect(options));
    return String.valueOf(failure.getMessage());
  }
}
