package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.simulation.support.TestAuthority;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a first connection whose logins the server ends, as it does if the client is slow. */
@Timeout(60)
@Tag("extended")
class SlowLoginTest {
  private static final Duration SLOW = Duration.ofMillis(300);

  @TempDir private static Path folder = Path.of("");
  private static TestAuthority authority;

  private final ServerSocket proxy = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final AtomicInteger attempts = new AtomicInteger();

  SlowLoginTest() throws IOException {}

  @BeforeAll
  static void issueCertificate() {
    authority = TestAuthority.in(folder).issue("server", "CN=any", "IP:127.0.0.1");
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRetryUntilALoginCompletes(boolean handshakeFirst) throws Exception {
    TlsOptions tls = TlsOptions.of(authority.certificateOf("server"), authority.keyOf("server"));
    try (var served =
        ServerFixture.start(server ->
            server.tls(handshakeFirst ? tls.start(TlsOptions.Start.HANDSHAKE_FIRST) : tls))) {
      closeLogins(3, SLOW, !handshakeFirst, served.port());

      try (var store = RemoteStore.connect(options(handshakeFirst, Duration.ofSeconds(30)))) {
        assertEquals(List.of(), store.buckets());
      }
    }
  }

  @Test
  void shouldGiveUpAfterTheConnectTimeout() {
    closeLogins(100, SLOW, true, 0);

    assertThrows(
        UnavailableException.class,
        () -> RemoteStore.connect(options(false, SLOW.multipliedBy(4))));
    assertTrue(attempts.get() <= 4, attempts::toString);
  }

  @Test
  void shouldNotKeepRetryingAProxyWithoutAServer() {
    closeLogins(100, Duration.ZERO, false, 0);

    assertThrows(
        UnavailableException.class, () -> RemoteStore.connect(options(true, Duration.ofHours(1))));
    assertTrue(attempts.get() < 100, attempts::toString);
  }

  private RemoteOptions options(boolean handshakeFirst, Duration timeout) {
    return RemoteOptions.to("tls://127.0.0.1:" + proxy.getLocalPort())
        .tls(new ClientTls(authority.certificate(), null, null, handshakeFirst))
        .connectTimeout(timeout)
        .build();
  }

  /** Closes {@code count} connections after {@code delay}, and forwards the rest. */
  private void closeLogins(int count, Duration delay, boolean greet, int serverPort) {
    inBackground(() -> {
      for (int i = 0; i < count; i++) {
        try (Socket client = proxy.accept()) {
          attempts.incrementAndGet();
          if (greet) {
            OutputStream out = client.getOutputStream();
            out.write("INFO {\"tls_required\":true}\r\n".getBytes(StandardCharsets.US_ASCII));
          }
          Thread.sleep(delay.toMillis());
        }
      }
      while (true) {
        Socket client = proxy.accept();
        var server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        inBackground(() -> copy(client, server));
        inBackground(() -> copy(server, client));
      }
    });
  }

  private static void copy(Socket from, Socket to) throws IOException {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private static void inBackground(Task task) {
    var thread =
        new Thread(() -> {
          try {
            task.run();
          } catch (IOException | InterruptedException closed) {
            // The test has ended.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }
}
