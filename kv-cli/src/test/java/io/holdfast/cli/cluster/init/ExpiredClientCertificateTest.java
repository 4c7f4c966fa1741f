package io.holdfast.cli.cluster.init;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.tls.ClientTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("extended")
class ExpiredClientCertificateTest {
  @TempDir Path valid;
  @TempDir Path expired;

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void shouldNameTheExpiryOfARejectedCertificate(String protocol) throws Exception {
    String host = GeneratedCluster.write(valid, 1, Duration.ZERO).host();
    GeneratedCluster.write(expired, 1, Duration.ofDays(826));
    var factory = files(valid, expired).context().getServerSocketFactory();
    try (var server =
        (SSLServerSocket) factory.createServerSocket(0, 8, InetAddress.getByName(host))) {
      server.setNeedClientAuth(true);
      server.setEnabledProtocols(new String[] {protocol});
      new Thread(() -> reject(server)).start();
      var options =
          RemoteOptions.to("tls://" + host + ":" + server.getLocalPort())
              .tls(files(expired, valid))
              .connectTimeout(Duration.ofSeconds(30))
              .build();

      String said =
          assertThrows(HoldfastException.class, () -> RemoteStore.connect(options)).getMessage();

      var end = CertificateExpiry.read(expired.resolve("n1/node.pem"), null).get(0).end();
      assertTrue(said.contains("the client's certificate expired at " + end), said);
    }
  }

  private static ClientTls files(Path own, Path trusted) {
    return new ClientTls(
        trusted.resolve("ca.pem"), own.resolve("n1/node.pem"), own.resolve("n1/node.key"), true);
  }

  private static void reject(SSLServerSocket server) {
    while (!server.isClosed()) {
      try (var client = (SSLSocket) server.accept()) {
        client.startHandshake();
      } catch (IOException expected) {
        // The certificate has expired, or the test has ended.
      }
    }
  }
}
