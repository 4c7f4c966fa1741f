package io.holdfast.cli.cluster.init;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.RepairCheck;
import io.holdfast.cli.Repairs;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that files which would keep a node from returning are reported before it is restarted. */
@Tag("extended")
@Timeout(120)
class RestartRepairsTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String CHECK = "cluster status --check";

  @TempDir Path directory;

  @Test
  @Repairs({Kind.NODE_FILES_REFUSED, Kind.NODE_LINK_BROKEN})
  void shouldReportCertificatesThatFailOnlyAfterARestart() throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ZERO);
    try (var first = cluster.startMember("n1");
        var second = cluster.startMember("n2")) {
      awaitCluster(first);
      cluster.awaitReports(first, second);
      try (var healthy = new RepairCheck.HealthyClient(first.store(), true)) {
        String key = cluster.read("n2/node.key");
        cluster.write("n2/node.key", cluster.read("n1/node.key"));
        assertReported(cluster, first, Kind.NODE_FILES_REFUSED, "Node n2 refuses its files");
        cluster.write("n2/node.key", key);
        cluster.admin(0, first, CHECK);

        // The first node misses the replacement of the CA. The open connection keeps working.
        var names = List.of("n1/ca.pem", "n1/node.pem", "n1/node.key", "ca.pem");
        var missed = new String[names.size()];
        for (int i = 0; i < missed.length; i++) {
          missed[i] = cluster.read(names.get(i));
        }
        for (String stage : List.of("trust", "sign", "drop")) {
          cluster.run(0, "cluster replace-ca --dir DIR " + stage);
        }
        for (int i = 0; i < missed.length; i++) {
          String current = cluster.read(names.get(i));
          cluster.write(names.get(i), missed[i]);
          missed[i] = current;
        }
        assertReported(cluster, first, Kind.NODE_LINK_BROKEN, "node n2 cannot connect to n1");
        for (int i = 0; i < missed.length; i++) {
          cluster.write(names.get(i), missed[i]);
        }
        cluster.reload(first, "n1");
        cluster.reload(second, "n2");

        cluster.admin(0, second, CHECK);
        healthy.assertUnharmed(
            cluster.admin(0, first, "status"), Kind.NODE_FILES_REFUSED, Kind.NODE_LINK_BROKEN);
      }
    }
  }

  @Test
  void shouldCompareNewFilesWithThePeersIfTheOldOnesAreGone(@TempDir Path other) throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ZERO);
    var foreign =
        GeneratedCluster.write(other, 2, Duration.ZERO).config("n2").settings().cluster().tls();
    try (var first = cluster.startMember("n1");
        var second = cluster.startMember("n2")) {
      awaitCluster(first);
      cluster.awaitReports(first, second);
      second.checkFilesWith(() -> Optional.of(foreign));
      Files.delete(directory.resolve("n2/node.key"));

      String printed = cluster.admin(1, first, CHECK);
      assertTrue(printed.contains("node n2 cannot connect to n1"), printed);
    }
  }

  private static void awaitCluster(HoldfastNode node) throws Exception {
    var control = node.cluster().orElseThrow();
    Eventually.until(LONG, "a leader", () -> Waiting.on(control.status()).leader().isPresent());
    // The leader sets it once it has reached every node.
    Eventually.until(
        LONG,
        "the default quota",
        () ->
            Eventually.once(LONG, HoldfastException.class, () -> Waiting.on(node.quota().quota()))
                .isDefault());
    Eventually.until(
        LONG,
        "ready nodes",
        () -> Waiting.on(control.status()).nodes().stream().allMatch(each -> each.ready()));
  }

  private static void assertReported(
      GeneratedCluster cluster, HoldfastNode node, Kind kind, String expected) throws Exception {
    for (String command : List.of(CHECK, "status")) {
      String printed = cluster.admin(1, node, command);
      assertTrue(printed.contains(expected), printed);
    }
    RepairCheck.inGauge(node, kind);
  }
}
