package io.holdfast.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.TestAuthority;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the kinds of keys that servers and clients may have, with self-signed certificates. */
@Tag("G42")
@Tag("extended")
@Timeout(120)
class KeyTypesTest {
  private static final String PASSWORD = "for-a-test";

  @TempDir private static Path folder = Path.of("");

  /** Returns what a server with an ordinary key is expected to use. */
  String implementation() {
    return "BoringSSL";
  }

  @Test
  void shouldLogWhichImplementationItUses() throws Exception {
    TlsOptions tls = options("secp256r1");
    try (var log = new LogText()) {
      ServerFixture.start(server -> server.tls(tls)).close();

      assertEquals(1, log.lines("TLS for clients uses " + implementation()), log::all);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RSA, TLSv1.3 TLSv1.2",
    "secp256r1, TLSv1.3 TLSv1.2",
    "secp384r1, TLSv1.3 TLSv1.2",
    "secp521r1, TLSv1.3 TLSv1.2"
  })
  void shouldServeWithAKey(String type, String protocols) throws Exception {
    assertConnects(options(type), type, type, protocols);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "RSASSA-PSS", "secp256r1", "secp384r1", "secp521r1", "Ed25519"})
  void shouldAcceptAClientWithAKey(String type) throws Exception {
    assertConnects(
        options("secp256r1").verify(options(type).certificate()),
        "secp256r1",
        type,
        "TLSv1.3 TLSv1.2");
  }

  @Test
  void shouldUseTheJdkForAKeyUsageThatBoringSslRefuses() throws Exception {
    TlsOptions tls = options("secp256r1 keyEncipherment");
    try (var log = new LogText()) {
      ServerFixture.start(server -> server.tls(tls)).close();

      assertEquals(1, log.lines("TLS for clients uses the JDK, because"), log::all);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNameARejectedClientCertificate(boolean handshakeFirst) throws Exception {
    // The client offers its certificate, because the trusted one has the same name.
    Path earlier = options("RSA").certificate();
    Path trusted = Files.copy(earlier, folder.resolve("trusted" + handshakeFirst));
    Files.delete(folder.resolve("RSA.p12"));
    TlsOptions own = options("RSA");
    var authority =
        TestAuthority.in(Files.createTempDirectory(folder, "ca"))
            .issue("server", "CN=any", "IP:127.0.0.1");
    TlsOptions tls =
        TlsOptions.of(authority.certificateOf("server"), authority.keyOf("server"))
            .verify(trusted)
            .timeout(Duration.ofSeconds(30));
    var client =
        new ClientTls(authority.certificate(), own.certificate(), own.key(), handshakeFirst);
    try (var served =
        ServerFixture.start(server ->
            server.tls(handshakeFirst ? tls.start(TlsOptions.Start.HANDSHAKE_FIRST) : tls))) {
      var options = RemoteOptions.to("tls://127.0.0.1:" + served.port()).tls(client).build();

      for (int i = 0; i < 20; i++) {
        var failure = assertThrows(UnauthorisedException.class, () -> RemoteStore.connect(options));
        assertTrue(failure.getMessage().contains("client's certificate"), failure::getMessage);
      }
    }
  }

  private static void assertConnects(
      TlsOptions tls, String serverType, String clientType, String protocols) throws Exception {
    var keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(keys(clientType), PASSWORD.toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(keys(serverType));
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    try (var served =
        ServerFixture.start(server ->
            server.tls(
                tls.start(TlsOptions.Start.HANDSHAKE_FIRST).timeout(Duration.ofSeconds(30))))) {
      // Twice each, because the second connection may resume the session.
      for (String protocol : (protocols + " " + protocols).split(" ", -1)) {
        try (var socket =
            (SSLSocket)
                context
                    .getSocketFactory()
                    .createSocket(InetAddress.getLoopbackAddress(), served.port())) {
          socket.setEnabledProtocols(new String[] {protocol});
          String greeting =
              new BufferedReader(
                      new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                  .readLine();
          assertTrue(String.valueOf(greeting).startsWith("INFO"), protocol + ": " + greeting);
        }
      }
    }
  }

  private static TlsOptions options(String type) throws Exception {
    KeyStore keys = keys(type);
    return TlsOptions.of(
        pem(type, "CERTIFICATE", keys.getCertificate("key").getEncoded()),
        pem(type, "PRIVATE KEY", keys.getKey("key", PASSWORD.toCharArray()).getEncoded()));
  }

  private static Path pem(String type, String label, byte[] content) throws Exception {
    return Files.writeString(
        folder.resolve(type + " " + label + ".pem"),
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(content), label));
  }

  private static KeyStore keys(String type) throws Exception {
    Path store = folder.resolve(type + ".p12");
    if (!Files.exists(store)) {
      var command =
          new ArrayList<>(
              List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
      // Only C2 has the intrinsics that find primes quickly.
      boolean rsa = type.startsWith("RSA");
      command.add("-J-XX:TieredStopAtLevel=" + (rsa ? 4 : 1));
      for (String use : List.of("keyPbe", "certPbe", "mac")) {
        command.add("-J-Dkeystore.pkcs12." + use + "IterationCount=1");
      }
      command.addAll(List.of("-genkeypair", "-alias", "key", "-dname", "CN=" + type));
      command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
      command.addAll(
          type.startsWith("secp")
              ? List.of("-keyalg", "EC", "-groupname", type.split(" ", -1)[0])
              : List.of("-keyalg", type));
      if (rsa) {
        command.addAll(List.of("-keysize", "2048"));
      }
      if (type.contains(" ")) {
        command.addAll(List.of("-ext", "ku=" + type.split(" ", -1)[1]));
      }
      assertEquals(
          0,
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor());
    }
    return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
  }
}
