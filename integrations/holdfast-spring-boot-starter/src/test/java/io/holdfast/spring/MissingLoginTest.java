package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.TestAuthority;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("extended")
class MissingLoginTest {
  private static final String USER = "holdfast.user=app";
  private static final String PASSWORD = "holdfast.password=secret";

  private static HoldfastNode node;
  private static String url;
  private static String ca;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    var authority = TestAuthority.in(directory).issue("node", "CN=node", "IP:127.0.0.1");
    node =
        HoldfastNode.builder()
            .memory()
            .listen(0)
            .tls(TlsOptions.of(authority.certificateOf("node"), authority.keyOf("node")))
            .access(
                AccessRules.ofUsers(List.of(User.withPassword("app", "secret", Permissions.ALL))))
            .start();
    url = "holdfast.url=tls://127.0.0.1:" + node.address().orElseThrow().getPort();
    ca = "holdfast.tls.ca=" + authority.certificate();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void failsNaming(String property, String... properties) {
    var failure =
        assertThrows(
            RuntimeException.class,
            () -> Applications.start(Applications.Empty.class, properties).close());
    assertTrue(failure.getMessage().contains(property), failure.getMessage());
  }

  @Test
  void shouldNameThePasswordProperty() {
    failsNaming("holdfast.password", url, ca, USER);
    failsNaming("holdfast.password", url, ca);
  }

  @Test
  void shouldNameTheCaPropertyIfItsFileIsMissing() {
    failsNaming("holdfast.tls.ca", url, "holdfast.tls.ca=/absent/ca.pem", USER, PASSWORD);
  }

  @Test
  void shouldNameTheCaPropertyIfAnUntrustedServerFailsTheStart() {
    failsNaming("holdfast.tls.ca", url, USER, PASSWORD, "holdfast.fail-fast=true");
    failsNaming(
        "holdfast.tls.ca",
        url,
        USER,
        PASSWORD,
        "spring.config.import=holdfast:shop",
        "holdfast.config.timeout=3s");
  }

  @Test
  void shouldStartAndNameTheCaPropertyOnlyIfTheServerIsUntrusted() {
    try (var log = new CapturedLog()) {
      Applications.start(Applications.Empty.class, url, ca, USER, PASSWORD).close();
      Applications.start(Applications.Empty.class, "holdfast.url=tls://127.0.0.1:1").close();
      assertEquals(0, log.count("holdfast.tls.ca"));

      Applications.start(Applications.Empty.class, url, USER, PASSWORD).close();
      assertEquals(1, log.count("holdfast.tls.ca"));
    }
  }
}
