package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a failed connection is reported as what happened to that attempt. */
class ConnectAttemptTest {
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
      assertTrue(said.contains("proxy"), said);
    }
  }

  @Test
  void shouldNotConnectAgainToExplainAFailure() throws IOException {
    try (var mute = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      said("nats://127.0.0.1:" + mute.getLocalPort());

      mute.setSoTimeout(100);
      mute.accept().close();
      assertThrows(SocketTimeoutException.class, mute::accept);
    }
  }

  @Test
  void shouldNotBlameACertificateWhenTheServerClosesDuringTheHandshake() throws Exception {
    try (var impatient = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      var server = new Thread(() -> greetAndClose(impatient));
      server.setDaemon(true);
      server.start();
      var options = RemoteOptions.to("tls://127.0.0.1:" + impatient.getLocalPort()).build();

      String said =
          assertThrows(UnavailableException.class, () -> RemoteStore.connect(options)).getMessage();

      assertTrue(said.contains("closed the connection during the TLS handshake"), said);
      assertFalse(said.contains("certificate"), said);
    }
  }

  private static void greetAndClose(ServerSocket listener) {
    for (int i = 0; i < 10; i++) {
      try (var client = listener.accept()) {
        client
            .getOutputStream()
            .write(
                "INFO {\"server_id\":\"s\",\"tls_required\":true}\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
        var _ = client.getInputStream().read();
      } catch (IOException closed) {
        return;
      }
    }
  }

  private static String said(String url) {
    var options = RemoteOptions.to(url).connectTimeout(Duration.ofMillis(200)).build();
    var failure = assertThrows(UnavailableException.class, () -> RemoteStore.connect(options));
    return String.valueOf(failure.getMessage());
  }
}
