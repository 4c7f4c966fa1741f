package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.testkit.Eventually;
import io.nats.client.Connection;
import io.nats.client.api.KeyValueConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Healthy clients keep their leases and watches through a fault that outlasts the lease. Prints the
 * figures for {@code docs/reference/java-client.md}, but asserts no timing.
 */
@Tag("G33")
@Tag("extended")
@Timeout(180)
class AvailabilityIT {
  private static final Duration BEYOND_THE_LEASE = Duration.ofSeconds(11);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir static Path directory = Path.of("");
  private static FaultCluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = FaultCluster.start(directory);
  }

  @AfterAll
  static void stopCluster() throws Exception {
    cluster.close();
  }

  @BeforeEach
  void awaitHealthyCluster() throws Exception {
    assertEquals(List.of(), cluster.restore());
    Eventually.until(TIMEOUT, "the cluster is degraded", () -> cluster.trouble().isEmpty());
  }

  static Stream<Fault> faults() {
    String only = System.getProperty("holdfast.faults.only", "");
    if (!only.isEmpty()) {
      return Arrays.stream(only.split(",")).map(Fault::valueOf);
    }
    return TestDepth.isSoak()
        ? Stream.of(
            Fault.KILL_LEADER,
            Fault.PAUSE_LEADER,
            Fault.ISOLATE_LEADER,
            Fault.ISOLATE_FOLLOWER,
            Fault.NO_FORWARDING,
            Fault.DROP_CLIENTS,
            Fault.DEAD_ADDRESS)
        : Stream.of(Fault.PAUSE_LEADER, Fault.NO_FORWARDING, Fault.DEAD_ADDRESS);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void shouldPreserveLeasesAndWatchesDuringEachFault(Fault fault) throws Exception {
    try (var bystanders = Bystanders.start(cluster, TestDepth.of(1, 3), Duration.ofMillis(230))) {
      Fault.Injected injected = fault.inject(cluster, new Random(Seeds.first()));
      try {
        long start = System.nanoTime();
        var written = bystanders.write();
        var writeMillis = written.thenApply(revision -> millisSince(start));
        long watchMillis = -1;
        while (millisSince(start) < BEYOND_THE_LEASE.toMillis()) {
          bystanders.observe(Duration.ofMillis(50));
          if (watchMillis < 0 && written.isDone() && bystanders.haveSeen(written.join())) {
            watchMillis = millisSince(start);
          }
        }
        System.out.printf(
            "%s: writes after %d ms, watches after %d ms, least lease time %d ms%n",
            fault, writeMillis.join(), watchMillis, bystanders.leastSafeTime().toMillis());

        assertEquals(List.of(), bystanders.losses());
        Eventually.until(TIMEOUT, "a watch is stale", () -> bystanders.haveSeen(written.join()));
      } finally {
        injected.heal();
      }
    }
  }

  @Test
  void shouldReportAFollowerThatCannotForwardAsUnready() throws Exception {
    int leader = cluster.leader().orElseThrow();
    int follower = 1 + leader % FaultCluster.NODES;
    cluster.net().link(follower, leader).hold();

    Eventually.until(TIMEOUT, "it is reported as ready", () -> !statusOf(follower, leader).ready());

    assertTrue(statusOf(follower, leader).answers());
    assertFalse(statusOf(follower, leader).ready());
    assertEquals(1, cluster.check(leader));
    cluster.net().heal(true);
    Eventually.until(TIMEOUT, "it stays unready", () -> statusOf(follower, leader).ready());
  }

  @Test
  @Tag("soak")
  void shouldFailOverANatsClientsWatchWhenItsNodeIsIsolated() throws Exception {
    int leader = cluster.leader().orElseThrow();
    int follower = 1 + leader % FaultCluster.NODES;
    Connection writer = JnatsCalls.connect(List.of(cluster.url(leader)));
    try {
      writer.keyValueManagement().create(KeyValueConfiguration.builder().name("W").build());
      var watcher =
          new MixWatcher("watcher", List.of(cluster.url(follower), cluster.url(leader)), "W");
      try {
        var _ = LinkFaults.isolate(cluster.net(), follower, true);
        long start = System.nanoTime();

        assertTrue(watcher.awaitRevision(JnatsCalls.bucket(writer, "W").put("k", "v")));
        System.out.printf("jnats: watch after %d ms%n", millisSince(start));
      } finally {
        watcher.close();
      }
    } finally {
      writer.close();
    }
  }

  private static NodeStatus statusOf(int node, int at) throws InterruptedException {
    return cluster.ask(at, RemoteCluster::status).nodes().get(node - 1);
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }
}
