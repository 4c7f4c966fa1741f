package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.internal.nkey.NkeySeed;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.net.tls.TlsOptions.Start;
import io.holdfast.simulation.support.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client's login and TLS. */
@Timeout(60)
@Tag("G42")
@Tag("extended")
class RemoteLoginTest {
  private static final String SEED = "SUACSSL3UAHUDXKFSNVUZRF5UHPMWZ6BFDTJ7M6USDXIEDNPPQYYYCU3VY";

  private static final AccessRules USERS =
      AccessRules.ofUsers(
          List.of(
              User.withPassword("app", "s3cret", Permissions.ALL),
              User.withNkey(NkeySeed.of(SEED).publicKey(), Permissions.ALL)));

  @TempDir private static Path folder = Path.of("");
  private static TestAuthority authority;

  @BeforeAll
  static void issueCertificates() throws IOException {
    authority =
        TestAuthority.in(folder)
            .issue("server", "CN=server", "IP:127.0.0.1")
            .issue("elsewhere", "CN=elsewhere", "DNS:elsewhere.example")
            .issue("app", "CN=app");
    Files.writeString(folder.resolve("user.nk"), "# mine\n" + SEED + "\n");
    Files.writeString(
        folder.resolve("user.creds"),
        "-----BEGIN NATS USER JWT-----\neyJ0.e30.c2ln\n------END NATS USER JWT------\n\n"
            + "-----BEGIN USER NKEY SEED-----\n"
            + SEED
            + "\n------END USER NKEY SEED------\n");
  }

  private static TlsOptions tls(String name) {
    return TlsOptions.of(authority.certificateOf(name), authority.keyOf(name));
  }

  private static ClientTls trusting() {
    return ClientTls.SYSTEM.trust(authority.certificate());
  }

  private static void connect(
      ServerFixture served, String scheme, UnaryOperator<RemoteOptions.Builder> options)
      throws InterruptedException {
    var builder =
        RemoteOptions.to(scheme + "://127.0.0.1:" + served.port())
            .connectTimeout(Duration.ofSeconds(10));
    try (var store = RemoteStore.connect(options.apply(builder).build())) {
      assertEquals(List.of(), store.buckets());
      store.createBucket(BucketConfig.of("b"));
      assertTrue(store.deleteBucket("b"));
    }
  }

  private static <T extends HoldfastException> void refuses(
      Class<T> kind, String words, ServerFixture served, UnaryOperator<RemoteOptions.Builder> how) {
    // A rejected certificate is reported after this time, which allows for a busy machine.
    var refused =
        assertThrows(
            kind,
            () ->
                connect(
                    served,
                    "nats",
                    client -> how.apply(client).connectTimeout(Duration.ofSeconds(5))));
    assertTrue(String.valueOf(refused.getMessage()).contains(words), refused.getMessage());
    assertFalse(String.valueOf(refused.getMessage()).contains("s3cret"), refused.getMessage());
  }

  @Test
  void shouldLogInByPasswordOrNkeyAndFailWithInvalidCredentials() throws Exception {
    try (var served = ServerFixture.start(server -> server.access(USERS))) {
      connect(served, "nats", client -> client.user("app", "s3cret"));
      connect(served, "nats", client -> client.nkey(folder.resolve("user.nk")));
      refuses(UnauthorisedException.class, "refused the credentials", served, client -> client);
      refuses(
          UnauthorisedException.class, "check user", served, client -> client.user("app", "s3cre"));
      // The key is correct, but its issuer is not trusted.
      refuses(
          UnauthorisedException.class,
          "refused the credentials",
          served,
          client -> client.credentials(folder.resolve("user.creds")));
    }
  }

  /** The connect timeout is longer than the test's timeout. */
  @Test
  void shouldReportARejectedLoginBeforeTheConnectTimeout() throws Exception {
    try (var served = ServerFixture.start(server -> server.access(USERS));
        var other = ServerFixture.start(server -> server.access(USERS))) {
      var patient =
          RemoteOptions.to(urlOf(served), urlOf(other)).connectTimeout(Duration.ofMinutes(10));
      var refused =
          assertThrows(
              UnauthorisedException.class,
              () -> RemoteStore.connect(patient.user("app", "s3cre").build()));
      assertTrue(
          String.valueOf(refused.getMessage()).contains("Authorization Violation"),
          refused.getMessage());
    }
  }

  /** As during a rolling change of the password. */
  @Test
  void shouldTryEachServerUntilOneAcceptsTheLogin() throws Exception {
    try (var knows = ServerFixture.start(server -> server.access(USERS));
        var doesNot = ServerFixture.start(server -> server.access(others()));
        var nobody = ServerFixture.start(server -> server.access(others()))) {
      // The order is random. The chance that the right server always comes first is 1 in 729.
      for (int i = 0; i < 6; i++) {
        var options =
            RemoteOptions.to(urlOf(doesNot), urlOf(nobody), urlOf(knows))
                .user("app", "s3cret")
                .connectTimeout(Duration.ofMinutes(10));
        try (var store = RemoteStore.connect(options.build())) {
          assertEquals(List.of(), store.buckets());
        }
      }
    }
  }

  /** The nodes advertise each other's addresses, but no credentials. */
  @Test
  void shouldReuseUrlCredentialsWhenConnectingToAdvertisedNodes() throws Exception {
    try (var named = ServerFixture.start(server -> server.access(USERS));
        var told = ServerFixture.start(server -> server.access(USERS))) {
      named.server().advertise(List.of("127.0.0.1:" + told.port()));
      var options = soon("nats://app:s3cret@127.0.0.1:" + named.port());
      try (var store = RemoteStore.connect(options.build())) {
        named.stop();
        assertEquals(List.of(), store.buckets());
      }
    }
  }

  /** As when an operator corrects a mistake in the server's configuration. */
  @Test
  void shouldReconnectOnceItsLoginIsAcceptedAgain() throws Exception {
    try (var served = ServerFixture.start(server -> server.access(USERS))) {
      var options = soon(urlOf(served)).user("app", "s3cret");
      try (var store = RemoteStore.connect(options.build())) {
        served.stop();
        served.startAgain(server -> server.access(others()));
        var away = assertThrows(UnavailableException.class, store::buckets);
        assertTrue(
            String.valueOf(away.getMessage()).contains("refused the credentials"),
            away.getMessage());
        served.stop();
        served.startAgain(server -> server.access(USERS));
        assertEquals(List.of(), store.buckets());
      }
    }
  }

  private static RemoteOptions.Builder soon(String url) {
    return RemoteOptions.to(url)
        .backoff(Duration.ofMillis(10), Duration.ofMillis(100))
        // Longer than the server's delay after failed logins.
        .connectTimeout(Duration.ofSeconds(2))
        .requestTimeout(Duration.ofSeconds(4));
  }

  private static AccessRules others() {
    return AccessRules.ofUsers(List.of(User.withPassword("app", "other", Permissions.ALL)));
  }

  private static String urlOf(ServerFixture served) {
    return "nats://127.0.0.1:" + served.port();
  }

  @Test
  void shouldRejectInvalidKeyFilesWithoutRevealingTheirContent() throws IOException {
    Path wrong = Files.writeString(folder.resolve("wrong.nk"), "SUASECRETSECRET\n");
    for (Path file : List.of(folder.resolve("none.nk"), wrong, authority.certificate())) {
      var refused =
          assertThrows(
              InvalidArgumentException.class,
              () -> RemoteOptions.to("nats://127.0.0.1").nkey(file));
      assertTrue(String.valueOf(refused.getMessage()).contains(file.toString()));
      assertFalse(String.valueOf(refused.getMessage()).contains("SUASECRET"));
    }
    assertThrows(
        InvalidArgumentException.class,
        () -> RemoteOptions.to("nats://127.0.0.1").credentials(folder.resolve("user.nk")));
  }

  @Test
  void shouldUseTlsAndExplainMissingTlsSettings() throws Exception {
    try (var served = ServerFixture.start(server -> server.tls(tls("server")))) {
      connect(served, "tls", client -> client.tls(trusting()));
      connect(served, "nats", client -> client.tls(trusting()));
      refuses(
          UnavailableException.class,
          "the server requires TLS: use a tls://",
          served,
          client -> client);
      refuses(
          UnavailableException.class,
          "the TLS handshake failed: ",
          served,
          client -> client.tls(ClientTls.SYSTEM));
    }
    try (var clear = ServerFixture.start()) {
      refuses(
          UnavailableException.class,
          "the server does not support TLS",
          clear,
          client -> client.tls(trusting()));
    }
  }

  @Test
  void shouldRejectAnUnknownAuthorityByDefault() {
    try (var served = ServerFixture.start(server -> server.tls(tls("server")))) {
      var refused =
          assertThrows(UnavailableException.class, () -> connect(served, "tls", client -> client));
      assertTrue(
          String.valueOf(refused.getMessage()).contains("the TLS handshake failed"),
          refused.getMessage());
    }
  }

  @Test
  void shouldRejectACertificateForAnotherHostName() {
    try (var served = ServerFixture.start(server -> server.tls(tls("elsewhere")))) {
      refuses(
          UnavailableException.class,
          "check the CA file and the host name in the server's certificate",
          served,
          client -> client.tls(trusting()));
    }
  }

  @Test
  void shouldPresentAClientCertificateWhenRequired() throws Exception {
    TlsOptions verified = tls("server").verify(authority.certificate());
    try (var served = ServerFixture.start(server -> server.tls(verified))) {
      connect(
          served,
          "tls",
          client ->
              client.tls(
                  trusting()
                      .withCertificate(authority.certificateOf("app"), authority.keyOf("app"))));
      refuses(
          UnauthorisedException.class,
          "specify a valid certificate and its key",
          served,
          client -> client.tls(trusting()));
    }
  }

  @Test
  void shouldConnectToAHandshakeFirstTlsServer() throws Exception {
    try (var served =
        ServerFixture.start(server -> server.tls(tls("server").start(Start.HANDSHAKE_FIRST)))) {
      connect(served, "tls", client -> client.tls(trusting().handshakeFirst()));
    }
  }

  @Test
  void shouldRejectIncompleteOrInvalidTlsFiles() {
    assertThrows(
        InvalidArgumentException.class,
        () -> new ClientTls(null, authority.certificateOf("app"), null, false));
    for (Path file : List.of(folder.resolve("none.pem"), folder.resolve("user.nk"))) {
      var refused =
          assertThrows(
              InvalidArgumentException.class, () -> ClientTls.SYSTEM.trust(file).context());
      assertTrue(
          String.valueOf(refused.getMessage()).contains(file.toString()), refused.getMessage());
    }
  }
}
