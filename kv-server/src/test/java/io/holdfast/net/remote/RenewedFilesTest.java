package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.internal.nkey.NkeySeed;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client whose certificates and keys are renewed on disk while it runs. */
@Timeout(60)
@Tag("G42")
@Tag("extended")
class RenewedFilesTest {
  private static final String OLD_SEED =
      "SUACSSL3UAHUDXKFSNVUZRF5UHPMWZ6BFDTJ7M6USDXIEDNPPQYYYCU3VY";
  private static final String NEW_SEED =
      "SUAAAAICAMCAKBQHBAEQUCYMBUHA6EARCIJRIFIWC4MBSGQ3DQOR4H776Y";

  @TempDir private static Path oldFolder = Path.of("");
  @TempDir private static Path newFolder = Path.of("");
  private static TestAuthority before;
  private static TestAuthority after;

  @TempDir private Path folder = Path.of("");
  private Path authorities = Path.of("");
  private Path certificate = Path.of("");
  private Path key = Path.of("");

  @BeforeAll
  static void issueCertificates() {
    before = issue(oldFolder);
    after = issue(newFolder);
  }

  private static TestAuthority issue(Path folder) {
    return TestAuthority.in(folder)
        .issue("server", "CN=server", "IP:127.0.0.1")
        .issue("app", "CN=app");
  }

  @BeforeEach
  void installFiles() throws IOException {
    authorities = folder.resolve("ca.pem");
    certificate = folder.resolve("app.pem");
    key = folder.resolve("app.key");
    replace(before.certificate(), authorities);
    replace(before.certificateOf("app"), certificate);
    replace(before.keyOf("app"), key);
  }

  private static void replace(Path source, Path target) throws IOException {
    Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
  }

  private static TlsOptions only(TestAuthority trusted) {
    return TlsOptions.of(trusted.certificateOf("server"), trusted.keyOf("server"))
        .verify(trusted.certificate());
  }

  private static RemoteOptions.Builder to(ServerFixture served) {
    return RemoteOptions.to("nats://127.0.0.1:" + served.port())
        .backoff(Duration.ofMillis(10), Duration.ofMillis(100));
  }

  private RemoteOptions encrypted(ServerFixture served) {
    return to(served)
        .tls(ClientTls.SYSTEM.trust(authorities).withCertificate(certificate, key))
        .build();
  }

  @Test
  void shouldUseRenewedCertificatesForTheNextConnection() throws Exception {
    try (var served = ServerFixture.start(server -> server.tls(only(before)));
        var store = RemoteStore.connect(encrypted(served))) {
      replace(after.certificate(), authorities);
      replace(after.certificateOf("app"), certificate);
      replace(after.keyOf("app"), key);
      served.stop();
      served.startAgain(server -> server.tls(only(after)));

      assertEquals(List.of(), store.buckets());
    }
  }

  @Test
  void shouldUseTheOldCertificateWhileTheNewOneDoesNotMatchTheKey() throws Exception {
    try (var log = new LogText();
        var served = ServerFixture.start(server -> server.tls(only(before)));
        var store = RemoteStore.connect(encrypted(served))) {
      replace(after.certificateOf("app"), certificate);
      served.restart();

      assertEquals(List.of(), store.buckets());
      assertEquals(1, log.lines("the key does not match the certificate"), log.all());
    }
  }

  @Test
  void shouldLogInWithARenewedKey() throws Exception {
    Path seed = Files.writeString(folder.resolve("user.nk"), OLD_SEED);
    try (var served = ServerFixture.start(server -> server.access(only(OLD_SEED)));
        var store = RemoteStore.connect(to(served).nkey(seed).build())) {
      Files.writeString(seed, NEW_SEED);
      served.stop();
      served.startAgain(server -> server.access(only(NEW_SEED)));

      assertEquals(List.of(), store.buckets());
    }
  }

  @Test
  void shouldReconnectWithANewPasswordAfterThePasswordSupplierRecovers() throws Exception {
    var passwords = new ConcurrentLinkedQueue<>(List.of("first"));
    try (var served = ServerFixture.start(server -> server.access(withPassword("first")));
        var store = RemoteStore.connect(to(served).user("app", passwords::remove).build())) {
      served.stop();
      served.startAgain(server -> server.access(withPassword("second")));
      var failure = assertThrows(HoldfastException.class, store::buckets);
      assertTrue(failure.toString().contains("supplier of the password failed"), failure::toString);

      passwords.add("second");

      assertEquals(List.of(), store.buckets());
    }
  }

  private static AccessRules withPassword(String password) {
    return AccessRules.ofUsers(List.of(User.withPassword("app", password, Permissions.ALL)));
  }

  private static AccessRules only(String seed) {
    return AccessRules.ofUsers(
        List.of(User.withNkey(NkeySeed.of(seed).publicKey(), Permissions.ALL)));
  }
}
