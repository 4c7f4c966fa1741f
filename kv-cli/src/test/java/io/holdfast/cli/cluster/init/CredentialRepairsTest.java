package io.holdfast.cli.cluster.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.RepairCheck;
import io.holdfast.cli.Repairs;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Finds each problem of certificates and users, and repairs it as {@code status} says. */
@Tag("G42")
@Timeout(120)
@Tag("extended")
class CredentialRepairsTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String CHECK = "server --check -c DIR/n1/holdfast.conf";

  @TempDir Path directory;

  @Test
  @Repairs(Kind.CERTIFICATE_EXPIRING)
  void shouldWarnOfAnExpiringCertificateUntilItIsRenewed() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ofDays(825 - 29));
    var meters = new SimpleMeterRegistry();
    assertContains("expires at", cluster.run(0, CHECK));
    try (var node = cluster.standalone().meters(meters).http(0).start()) {
      var remaining = meters.get("holdfast.certificate.remaining").tag("kind", "node").gauge();
      assertEquals(28, Duration.ofSeconds((long) remaining.value()).toDays());

      String status = cluster.admin(1, node, "status");
      assertContains("warning: The certificate of standalone expires at", status);
      RepairCheck.inGauge(node, Kind.CERTIFICATE_EXPIRING);
      try (var healthy = new RepairCheck.HealthyClient(node.store(), true)) {
        cluster.run(0, repair(status));
        cluster.reload(node, "n1");
        healthy.assertUnharmed(status, Kind.CERTIFICATE_EXPIRING);
      }

      assertContains("no problems\n", cluster.admin(0, node, "status"));
      assertEquals(824, Duration.ofSeconds((long) remaining.value()).toDays());
      assertEquals("the configuration is valid\n", cluster.run(0, CHECK));
    }
  }

  @Test
  @Repairs(Kind.CERTIFICATE_EXPIRED)
  void shouldReportAnExpiredCaCertificateAndSuggestAWorkingRenewal() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ofDays(3651));
    String expired = cluster.read("ca.pem");
    cluster.run(0, "cluster renew --dir DIR");
    for (String file : List.of("ca.pem", "n1/ca.pem")) {
      cluster.write(file, expired);
    }
    assertContains("the CA certificate in", cluster.run(0, CHECK));

    // The JDK ignores the dates of a trusted CA, so such a cluster still runs.
    try (var node = cluster.startMember("n1")) {
      Eventually.until(LONG, "a leader", () -> hasLeader(node));
      cluster.run(0, "cluster add-app --dir DIR billing");
      cluster.reload(node, "n1");
      cluster.connect(node, "billing", cluster.password("billing")).close();

      String status = cluster.admin(1, node, "status");
      assertContains("error: The CA certificate of n1 expired at", status);
      RepairCheck.inGauge(node, Kind.CERTIFICATE_EXPIRED);
      try (var healthy = new RepairCheck.HealthyClient(node.store(), true)) {
        assertContains("Give clients the new ca.pem", cluster.run(0, repair(status)));
        cluster.reload(node, "n1");
        healthy.assertUnharmed(status, Kind.CERTIFICATE_EXPIRED);
      }

      assertContains("no problems\n", cluster.admin(0, node, "status"));
      cluster.write("ca.pem", expired);
      assertContains("no problems\n", cluster.admin(0, node, "status"));
    }
  }

  @Test
  void shouldNameTheMissingReloadOfARenewedCertificate(@TempDir Path other) throws Exception {
    var due = GeneratedCluster.write(directory, 1, Duration.ofDays(825 - 29));
    var early = GeneratedCluster.write(other, 1, Duration.ofDays(100));
    try (var log = new LogText();
        var expiring = due.standalone().start();
        var node = early.standalone().start()) {
      due.run(0, "cluster renew --dir DIR");
      early.run(0, "cluster renew --dir DIR");

      Eventually.until(LONG, "both renewals", () -> log.lines("node.pem has been renewed") == 2);
      Eventually.until(LONG, "the expiry warning", () -> log.lines("Z: it has been renewed") == 1);
      String note = "note: The certificate of standalone has been renewed";
      assertContains(note, due.admin(1, expiring, "status"));
      assertContains(note, early.admin(0, node, "status"));

      early.reload(node, "n1");
      assertFalse(early.admin(0, node, "status").contains(note));
    }
  }

  @Test
  void shouldSayThatACertificateHasExpiredAndHowToRenewIt() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ofDays(826));
    String advice = "renew it with 'holdfast cluster renew'";
    assertContains(advice, cluster.run(2, CHECK));
    assertContains(
        advice,
        assertThrows(InvalidArgumentException.class, () -> cluster.startMember("n1")).toString());

    try (var node = cluster.standalone().http(0).start()) {
      assertContains("certificate has expired", cluster.admin(3, node, "status --timeout 10s"));
      var readiness =
          HttpRequest.newBuilder(URI.create(node.httpUrl().orElseThrow() + "/readyz")).build();
      var client = HttpClient.newHttpClient();
      assertContains(
          "not ready: the node's certificate expired",
          client.send(readiness, HttpResponse.BodyHandlers.ofString()).body());

      // The certificate in use must not keep an operator from changing the users.
      cluster.reload(node, "n1");

      cluster.run(0, "cluster renew --dir DIR");
      cluster.reload(node, "n1");
      assertEquals(
          200, client.send(readiness, HttpResponse.BodyHandlers.discarding()).statusCode());
      assertContains("no problems\n", cluster.admin(0, node, "status"));
    }
  }

  @Test
  void shouldNotReloadAnInvalidCertificate() throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ofDays(826));
    String expired = cluster.read("n1/node.pem");
    cluster.run(0, "cluster renew --dir DIR");
    try (var node = cluster.startMember("n1")) {
      cluster.write("n1/node.pem", expired);
      assertContains(
          "expired",
          assertThrows(InvalidArgumentException.class, () -> cluster.reload(node, "n1"))
              .toString());

      cluster.write("n1/node.pem", cluster.read("n2/node.pem"));
      cluster.write("n1/node.key", cluster.read("n2/node.key"));
      assertContains(
          "DNS name 'n1'",
          assertThrows(InvalidArgumentException.class, () -> cluster.reload(node, "n1"))
              .toString());

      // Both ports still have the certificate that they started with.
      try (var other = cluster.startMember("n2")) {
        Eventually.until(LONG, "a leader", () -> hasLeader(node) && hasLeader(other));
        cluster.admin(0, node, "cluster status");
      }
    }
  }

  @Test
  @Repairs(Kind.USERS_DIFFER)
  void shouldReportNodesWithDifferentUsersUntilAllAreReloaded() throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ZERO);
    try (var first = cluster.startMember("n1");
        var second = cluster.startMember("n2")) {
      Eventually.until(
          LONG, "a quota", () -> hasLeader(first) && hasLeader(second) && hasQuota(first));
      cluster.awaitReports(first, second);
      cluster.run(0, "cluster add-app --dir DIR billing");
      cluster.reload(first, "n1");

      String status = cluster.admin(1, first, "status");
      assertContains("different users, rights or password hashes: n1 versus n2", status);
      RepairCheck.inGauge(first, Kind.USERS_DIFFER);
      try (var healthy = new RepairCheck.HealthyClient(first.store(), true)) {
        cluster.reload(second, "n2");
        assertContains("no problems\n", cluster.admin(0, first, repair(status)));
        healthy.assertUnharmed(status, Kind.USERS_DIFFER);
      }
    }
  }

  @Test
  @Repairs(Kind.PREVIOUS_PASSWORD)
  void shouldReportButNotDisconnectAClientThatUsesThePreviousPassword() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    String previous = cluster.password("orders");
    var meters = new SimpleMeterRegistry();
    try (var node = cluster.standalone().meters(meters).http(0).start()) {
      String status;
      try (var store = cluster.connect(node, "orders", previous);
          var locks = Locks.on(store)) {
        var hold = locks.mutex("deploy").acquire(LONG);
        cluster.run(0, "cluster password --dir DIR orders");
        cluster.reload(node, "n1");

        status = cluster.admin(1, node, "status");
        assertContains("User 'orders' has 1 connection with its previous password", status);
        RepairCheck.inGauge(node, Kind.PREVIOUS_PASSWORD);
        try (var healthy = new RepairCheck.HealthyClient(node.store(), true)) {
          cluster.admin(1, node, repair(status));
          healthy.assertUnharmed(status, Kind.PREVIOUS_PASSWORD);
        }
        assertTrue(hold.held());
      }
      try (var store = cluster.connect(node, "orders", cluster.password("orders"))) {
        Eventually.until(
            LONG,
            "the old connection's end",
            () -> meters.get("holdfast.server.connections").gauge().value() == 1);
        assertContains("no problems\n", cluster.admin(0, node, repair(status)));

        cluster.run(0, "cluster password --dir DIR orders --finish");
        cluster.reload(node, "n1");
        assertEquals("locks", store.bucket("locks").status().config().name());
        assertThrows(UnauthorisedException.class, () -> cluster.connect(node, "orders", previous));
      }
    }
  }

  @Test
  void shouldKeepALockWhileTheCaIsReplaced() throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ZERO);
    String leaked = cluster.read("ca.pem");
    try (var first = cluster.startMember("n1")) {
      var second = cluster.startMember("n2");
      try (var store = cluster.connect(first, "orders", cluster.password("orders"));
          var locks = Locks.on(store, (LocksOptions options) -> options.leaseTtl(LONG))) {
        Eventually.until(LONG, "a leader", () -> hasLeader(first));
        var hold = locks.mutex("deploy").acquire(LONG);
        for (String stage : List.of("trust", "sign", "drop")) {
          cluster.run(0, "cluster replace-ca --dir DIR " + stage);
          cluster.reload(first, "n1");
          cluster.reload(second, "n2");
          cluster.admin(0, second, "cluster status");
        }
        // The restart makes the first node use its reloaded files for new peer connections.
        second.close();
        second = cluster.startMember("n2");
        locks.mutex("other").acquire(LONG).close();
        assertEquals(hold.token(), locks.holder("deploy").orElseThrow().token());
        assertTrue(hold.held());

        cluster.write("ca.pem", leaked);
        assertContains("TLS handshake failed", cluster.admin(3, first, "status"));
      } finally {
        second.close();
      }
    }
  }

  private static boolean hasLeader(HoldfastNode node) {
    return node.cluster().orElseThrow().status().toCompletableFuture().join().leader().isPresent();
  }

  private static boolean hasQuota(HoldfastNode node) {
    return node.quota()
        .quota()
        .toCompletableFuture()
        .handle((status, failure) -> failure == null && status.isDefault())
        .join();
  }

  /** Returns the arguments of the printed command, run in the cluster's directory. */
  private static String repair(String status) {
    return status
        .substring(status.lastIndexOf(": holdfast ") + 11)
        .strip()
        .replace("--dir .", "--dir DIR");
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
