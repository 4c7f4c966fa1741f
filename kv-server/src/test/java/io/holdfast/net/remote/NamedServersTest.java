package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.TestAuthority;
import io.nats.client.support.NatsInetAddress;
import io.nats.client.support.NatsInetAddressProvider;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS to servers whose certificates must have their host names. */
@Timeout(60)
@Tag("G42")
@Tag("extended")
class NamedServersTest {
  @TempDir private static Path folder = Path.of("");
  private static TestAuthority authority;

  @BeforeAll
  static void issueCertificates() {
    authority =
        TestAuthority.in(folder)
            .issue("localhost", "CN=any", "DNS:localhost")
            .issue("address", "CN=any", "IP:127.0.0.1")
            .issue("elsewhere", "CN=any", "DNS:elsewhere.example");
  }

  @AfterEach
  void lookUpNamesAsUsual() {
    NatsInetAddress.setProvider(null);
  }

  private static ServerFixture serve(String certificate) {
    return ServerFixture.start(server -> server.tls(tls(certificate)));
  }

  private static TlsOptions tls(String certificate) {
    return TlsOptions.of(authority.certificateOf(certificate), authority.keyOf(certificate));
  }

  private static RemoteOptions options(String host, int port) {
    return RemoteOptions.to("tls://" + host + ":" + port)
        .tls(ClientTls.SYSTEM.trust(authority.certificate()))
        .backoff(Duration.ofMillis(10), Duration.ofMillis(100))
        .connectTimeout(Duration.ofSeconds(2))
        .requestTimeout(Duration.ofSeconds(4))
        .build();
  }

  @Test
  void shouldConnectByHostNameAndRejectAMismatchedCertificate() throws Exception {
    try (var served = serve("localhost");
        var other = serve("elsewhere");
        var store = RemoteStore.connect(options("localhost", served.port()))) {
      assertEquals(List.of(), store.buckets());
      assertThrows(
          UnavailableException.class,
          () -> RemoteStore.connect(options("localhost", other.port())));
    }
  }

  @Test
  void shouldVerifyTheCertificateHostNameOfAnAdvertisedNode() throws Exception {
    try (var named = serve("localhost");
        var told = serve("elsewhere")) {
      named.server().advertise(List.of("localhost:" + told.port()));
      try (var store = RemoteStore.connect(options("localhost", named.port()))) {
        named.stop();
        assertThrows(UnavailableException.class, store::buckets);

        told.stop();
        told.startAgain(server -> server.tls(tls("localhost")));
        assertEquals(List.of(), store.buckets());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "address"})
  void shouldAcceptACertificateForTheConfiguredHostOrTheAdvertisedAddress(String certificate)
      throws Exception {
    try (var named = serve("localhost");
        var told = serve(certificate)) {
      named.server().advertise(List.of("127.0.0.1:" + told.port()));
      try (var store = RemoteStore.connect(options("localhost", named.port()))) {
        named.stop();

        assertEquals(List.of(), store.buckets());
      }
    }
  }

  @Test
  void shouldLogAFailedTlsHandshakeWithAnAdvertisedNodeOnlyOnce() throws Exception {
    try (var log = new LogText();
        var named = serve("localhost");
        var told = serve("elsewhere")) {
      named.server().advertise(List.of("127.0.0.1:" + told.port()));
      try (var store = RemoteStore.connect(options("localhost", named.port()))) {
        named.stop();

        assertThrows(HoldfastException.class, store::buckets);
        assertEquals(1, log.lines(told.port() + ": the TLS handshake failed"), log.all());
      }
    }
  }

  /** Nobody listens at the first address that the name has then. */
  @Test
  void shouldReconnectWhenTheHostNameResolvesToANewAddress() throws Exception {
    try (var served = serve("elsewhere")) {
      lookUp("elsewhere.example", "127.0.0.1");
      try (var store = RemoteStore.connect(options("elsewhere.example", served.port()))) {
        served.stop();
        served.startAgain(server -> server.tls(tls("elsewhere")).host("127.0.0.2"));
        lookUp("elsewhere.example", "127.0.0.1", "127.0.0.2");
        assertEquals(List.of(), store.buckets());
      }
    }
  }

  private static void lookUp(String name, String... addresses) throws UnknownHostException {
    var found = new InetAddress[addresses.length];
    for (int i = 0; i < found.length; i++) {
      found[i] = InetAddress.getByName(addresses[i]);
    }
    NatsInetAddress.setProvider(
        new NatsInetAddressProvider() {
          @Override
          public InetAddress[] getAllByName(String host) throws UnknownHostException {
            return host.equals(name) ? found : InetAddress.getAllByName(host);
          }
        });
  }

  @Test
  void shouldConnectToGivenAndAdvertisedNamesWithAnUnderscore() throws Exception {
    resolveToLoopback();
    try (var given = ServerFixture.start();
        var advertised = ServerFixture.start()) {
      given.server().advertise(List.of("shop_two:" + advertised.port()));
      try (var store = RemoteStore.connect(RemoteOptions.to("shop_one:" + given.port()).build())) {
        given.stop();

        assertEquals(List.of(), store.buckets());
      }
    }
  }

  @Test
  void shouldNameTheUnderscoreIfACertificateCannotBeVerified() {
    resolveToLoopback();
    try (var served = serve("localhost")) {
      var failure =
          assertThrows(
              UnavailableException.class,
              () -> RemoteStore.connect(options("shop_one", served.port())));

      assertTrue(failure.getMessage().contains("because of the underscore"), failure::getMessage);
    }
  }

  private static void resolveToLoopback() {
    NatsInetAddress.setProvider(
        new NatsInetAddressProvider() {
          @Override
          public InetAddress[] getAllByName(String host) {
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
          }
        });
  }
}
