package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.locks.Leases;
import io.holdfast.node.HoldfastNode;
import io.holdfast.node.TroubledDisk;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the remedies for nodes and restores, which end in a command that checks the result. */
@Timeout(180)
@Tag("extended")
class NodeRepairsTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final PrintStream realOut = System.out;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final List<HoldfastNode> started = new ArrayList<>();
  private String url = "";
  private HoldfastNode observed;

  @TempDir Path directory;

  @BeforeEach
  void capture() {
    System.setOut(new PrintStream(output, true, UTF_8));
  }

  @AfterEach
  void stop() {
    System.setOut(realOut);
    started.forEach(HoldfastNode::halt);
  }

  @Test
  @Repairs({Kind.NO_LEADER, Kind.NODE_DOWN, Kind.NODE_CHANGING})
  void shouldReportDownOrJoiningNodesUntilTheyStart() throws Exception {
    List<InetSocketAddress> addresses = OwnAddress.choose().free(3);
    var peers = Map.of("n1", addresses.get(0), "n2", addresses.get(1));
    observe(node("n1").cluster(peers).newCluster());
    HoldfastNode second = start(node("n2").cluster(peers).newCluster());
    awaitNoProblem();

    var healthy = new RepairCheck.HealthyClient(observed.store(), true);
    second.halt();
    for (Kind kind : List.of(Kind.NO_LEADER, Kind.NODE_DOWN)) {
      run(await(kind).command());
      assertTrue(output.toString(UTF_8).contains("n2"), output::toString);
    }
    start(node("n2").cluster(peers));
    awaitNoProblem();

    var third = addresses.get(2);
    assertEquals(
        0,
        run(
            "holdfast cluster add n3 %s:%d --json"
                .formatted(third.getHostString(), third.getPort())));
    String token = String.valueOf(JSON.std.mapFrom(output.toString(UTF_8)).get("token"));
    String check = await(Kind.NODE_CHANGING).command();
    start(node("n3").join(token));
    awaitNoProblem();
    assertEquals(0, run(check));
    healthy.assertUnharmed("", Kind.NO_LEADER, Kind.NODE_DOWN, Kind.NODE_CHANGING);
    healthy.close();
  }

  @Test
  @Repairs(Kind.NODE_SLOW_DISK)
  void shouldReportTheSlowDiskOfAStandaloneServer() throws Exception {
    var disk = new TroubledDisk();
    observe(disk.under(HoldfastNode.builder().data(directory).listen(0)));
    try (var healthy = new RepairCheck.HealthyClient(observed.store(), true)) {
      var bucket = observed.store().createBucket(BucketConfig.of("load"));
      disk.delaySyncs(700);
      bucket.put("a", "1");
      bucket.put("a", "2");
      String check = await(Kind.NODE_SLOW_DISK).command();
      disk.delaySyncs(0);
      bucket.put("a", "3");
      bucket.put("a", "4");
      assertEquals(0, run(check));
      healthy.assertUnharmed("", Kind.NODE_SLOW_DISK);
    }
  }

  @Test
  @Repairs(Kind.NODE_NOT_READY)
  void shouldReportTheFullDiskOfAStandaloneServer() throws Exception {
    var disk = new TroubledDisk();
    observe(disk.under(HoldfastNode.builder().data(directory).listen(0)));
    try (var healthy = new RepairCheck.HealthyClient(observed.store(), true)) {
      var bucket = observed.store().createBucket(BucketConfig.of("load"));
      disk.full(true);
      assertThrows(
          HoldfastException.class,
          () -> {
            for (int i = 0; i < 1_000; i++) {
              bucket.put("a", "x".repeat(500_000));
            }
          });
      String check = await(Kind.NODE_NOT_READY).command();
      assertFalse(output.toString(UTF_8).contains("leader"), output::toString);
      disk.full(false);
      awaitNoProblem();
      assertEquals(0, run(check));
      healthy.assertUnharmed("", Kind.NODE_NOT_READY);
    }
  }

  @Test
  @Repairs(Kind.NODE_LAGGING)
  void shouldReportAFollowerThatStopsApplying() throws Exception {
    List<InetSocketAddress> addresses = OwnAddress.choose().free(2);
    var peers = Map.of("n1", addresses.get(0), "n2", addresses.get(1));
    observe(node("n1").cluster(peers).newCluster());
    HoldfastNode second = start(node("n2").cluster(peers).newCluster());
    awaitNoProblem();
    var cluster = observed.cluster().orElseThrow();
    if (!Waiting.on(cluster.status()).leader().orElseThrow().name().equals("n1")) {
      Waiting.on(cluster.transfer("n1"));
    }
    var resume = new CompletableFuture<Void>();
    try (var healthy = new RepairCheck.HealthyClient(observed.store(), true)) {
      var bucket = observed.store().createBucket(BucketConfig.of("load"));
      second.store().bucket("load").get("a");
      // A cursor's callback runs on the thread that applies the log.
      try (var cursor =
          ((LocalStore) second.store())
              .view()
              .bucket("load")
              .open(WatchOptions.all(), resume::join)) {
        cursor.read(100, Long.MAX_VALUE);
        for (int i = 0; i < 10_000 && lag(cluster) <= 5_000; i += 100) {
          for (int j = 0; j < 100; j++) {
            bucket.put("a", "x");
          }
        }
        assertTrue(lag(cluster) > 5_000, Waiting.on(cluster.status()).toString());
        assertEquals(0, run(await(Kind.NODE_LAGGING).command()));
      } finally {
        resume.complete(null);
      }
      awaitNoProblem();
      healthy.assertUnharmed("", Kind.NODE_LAGGING);
    }
  }

  @Test
  @Repairs(Kind.MIXED_RELEASES)
  @SuppressWarnings("try") // The older node only has to run.
  void shouldReportMixedReleasesUntilTheLastNodeIsUpgraded() throws Exception {
    List<InetSocketAddress> addresses = OwnAddress.choose().free(2);
    var peers = Map.of("n1", addresses.get(0), "n2", addresses.get(1));
    observe(node("n1").cluster(peers).newCluster());
    try (var older = new OtherRelease().start(directory.resolve("n2"), peers)) {
      String check = await(Kind.MIXED_RELEASES).command();
      Eventually.until(LONG, "a leader", () -> run("holdfast status") == 1);
      try (var healthy = new RepairCheck.HealthyClient(observed.store(), true)) {
        assertEquals(0, run(check));
        assertTrue(output.toString(UTF_8).contains(OtherRelease.VERSION), output::toString);
        healthy.assertUnharmed("", Kind.MIXED_RELEASES);
      }
    }
    start(node("n2").cluster(peers));
    awaitNoProblem();
  }

  @Test
  @Repairs(Kind.LOCK_DELAY)
  void shouldClearThePostRestoreLockDelayWithTheRecoverCommand() throws Exception {
    Path backup = directory.resolve("backup");
    Path data = directory.resolve("data");
    HoldfastNode old = start(HoldfastNode.builder().memory());
    try (var leases = Leases.on(old.store())) {
      leases.grant(Duration.ofDays(1));
      old.backup(backup);
    }
    assertEquals(0, Holdfast.run("restore", backup.toString(), "--data=" + data, "--yes"));
    assertTrue(
        output.toString(UTF_8).contains("'leases' accepts owned keys 1d after"), output::toString);
    observe(HoldfastNode.builder().data(data).listen(0));

    Listed problem = await(Kind.LOCK_DELAY);
    assertEquals("leases", problem.bucket());
    observed.close();
    assertEquals(0, Holdfast.run("recover", "--data=" + data, "--lock-delay=0s", "--yes"));
    HoldfastNode recovered = start(HoldfastNode.builder().data(data).listen(0));
    url = recovered.url().orElseThrow();

    try (var healthy = new RepairCheck.HealthyClient(recovered.store(), true)) {
      assertEquals(0, run(problem.command()));
      healthy.assertUnharmed("", Kind.LOCK_DELAY);
    }
    try (var leases = Leases.on(recovered.store())) {
      assertTrue(leases.grant(LONG).put("uploads.7", Bytes.EMPTY) > 0);
    }
  }

  private static long lag(ClusterControl cluster) throws InterruptedException {
    var nodes = Waiting.on(cluster.status()).nodes();
    return nodes.get(0).applied() - nodes.get(1).applied();
  }

  private record Listed(String bucket, String command) {}

  private HoldfastNode.Builder node(String name) {
    return HoldfastNode.builder().data(directory.resolve(name)).node(name).listen(0);
  }

  private HoldfastNode start(HoldfastNode.Builder builder) {
    HoldfastNode node = builder.start();
    started.add(node);
    return node;
  }

  /** Starts the node that the commands and the scrapes go to. */
  private void observe(HoldfastNode.Builder builder) {
    observed = start(builder.http(0));
    url = observed.url().orElseThrow();
  }

  private void awaitNoProblem() throws Exception {
    Eventually.until(LONG, "no problems", () -> run("holdfast status") == 0);
  }

  /** Returns the last listed problem of a kind. */
  private Listed await(Kind kind) throws Exception {
    var found = new HashMap<Object, Listed>();
    Eventually.until(
        LONG,
        kind.id(),
        () -> {
          run("holdfast status --json");
          if (output.size() > 0) {
            for (Object each : (List<?>) JSON.std.mapFrom(output.toString(UTF_8)).get("problems")) {
              var fields = (Map<?, ?>) each;
              found.put(
                  fields.get("kind"),
                  new Listed(
                      String.valueOf(fields.get("bucket")), String.valueOf(fields.get("command"))));
            }
          }
          return found.containsKey(kind.id());
        });
    RepairCheck.inGauge(observed, kind);
    return found.get(kind.id());
  }

  private int run(String command) {
    output.reset();
    return Holdfast.run((command.substring("holdfast ".length()) + " --url=" + url).split(" ", -1));
  }
}
