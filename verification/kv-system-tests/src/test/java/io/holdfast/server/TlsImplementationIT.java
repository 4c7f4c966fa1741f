package io.holdfast.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.tls.ClientTls;
import io.holdfast.simulation.support.TestAuthority;
import io.holdfast.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a server uses BoringSSL only where it behaves like the JDK. */
@Tag("G42")
@Tag("extended")
@Timeout(180)
class TlsImplementationIT {
  private static final String TLS13_128 = "TLS_AES_128_GCM_SHA256";
  private static final String TLS13_256 = "TLS_AES_256_GCM_SHA384";
  private static final String TLS12_128 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
  private static final String TLS12_256 = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";

  @TempDir private static Path keys = Path.of("");
  private static TestAuthority authority;

  @TempDir Path directory;

  @BeforeAll
  static void issueCertificate() {
    authority = TestAuthority.in(keys).issue("server", "CN=any", "IP:127.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({
    "TLSv1.2, BoringSSL, " + TLS13_128 + " " + TLS13_256,
    "'ECDHE_ECDSA, ECDHE_RSA, RSA', the JDK, " + TLS13_128 + " " + TLS13_256,
    "TLSv1.3, BoringSSL, " + TLS12_128 + " " + TLS12_256,
    TLS12_128 + ", BoringSSL, " + TLS13_128 + " " + TLS13_256 + " " + TLS12_256,
    TLS13_128 + ", the JDK, " + TLS13_256 + " " + TLS12_128 + " " + TLS12_256
  })
  void shouldRefuseWhatTheJdkDisables(String disabled, String implementation, String accepted)
      throws Exception {
    Path policy =
        Files.writeString(directory.resolve("policy"), "jdk.tls.disabledAlgorithms=" + disabled);
    try (var server = start("-Djava.security.properties=" + policy)) {
      assertEquals(List.of(accepted.split(" ", -1)), acceptedSuites(server));
      assertUses(implementation);
    }
  }

  @Test
  void shouldUseTheJdkIfTheNativeLibraryLacksAMethod() throws Exception {
    // An older netty-tcnative lacks this method, which Netty calls at the end of each handshake.
    String caller =
        "io/netty/handler/ssl/ReferenceCountedOpenSslEngine$DefaultOpenSslSession.class";
    String original;
    try (var in = ClassLoader.getSystemResourceAsStream(caller)) {
      original = new String(in.readAllBytes(), ISO_8859_1);
    }
    String changed = original.replace("getGroupName", "getGroupNone");
    assertNotEquals(original, changed);
    Path classes = directory.resolve("classes");
    Files.createDirectories(classes.resolve(caller).getParent());
    Files.writeString(classes.resolve(caller), changed, ISO_8859_1);
    // Puts the changed class first on the server's class path.
    String prepend =
        "for a; do shift; [ \"$b\" != -cp ] || a=\"$0:$a\"; b=$a; set -- \"$@\" \"$a\"; done; exec \"$@\"";

    try (var server = start(List.of("sh", "-c", prepend, classes.toString()))) {
      assertEquals(List.of(TLS13_128, TLS13_256, TLS12_128, TLS12_256), acceptedSuites(server));
      assertUses("the JDK, because BoringSSL");
    }
  }

  private ServerProcess start(String jvmOption) throws IOException {
    return start(List.of("env", "JDK_JAVA_OPTIONS=" + jvmOption));
  }

  private ServerProcess start(List<String> parent) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("holdfast.conf"),
            "tls { cert_file: '%s', key_file: '%s', handshake_first: true, timeout: 30 }"
                .formatted(authority.certificateOf("server"), authority.keyOf("server")));
    return ServerProcess.startUnder(parent, directory.resolve("data"), 0, "--config=" + config);
  }

  private void assertUses(String implementation) throws IOException {
    String log = Files.readString(directory.resolve("data.err"));
    assertTrue(log.contains("TLS for clients uses " + implementation), log);
  }

  private static List<String> acceptedSuites(ServerProcess server) {
    var sockets = ClientTls.SYSTEM.trust(authority.certificate()).context().getSocketFactory();
    var accepted = new ArrayList<String>();
    for (String suite : List.of(TLS13_128, TLS13_256, TLS12_128, TLS12_256)) {
      try (var socket = (SSLSocket) sockets.createSocket("127.0.0.1", server.port())) {
        socket.setEnabledCipherSuites(new String[] {suite});
        socket.setEnabledProtocols(new String[] {suite.contains("WITH") ? "TLSv1.2" : "TLSv1.3"});
        if (socket.getInputStream().read() == 'I') {
          accepted.add(suite);
        }
      } catch (IOException refused) {
        // The result lists the others.
      }
    }
    return accepted;
  }
}
