package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.raft.internal.options.DiskLimits;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("G33")
@Tag("extended")
class SlowLeaderTest {
  @TempDir Path folder = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"sync", "write"})
  void shouldStepDownAndReportTheLeadersSlowDisk(String call) throws Exception {
    List<FaultyDisk> disks = List.of(new FaultyDisk(), new FaultyDisk(), new FaultyDisk());
    var limits = new DiskLimits(Duration.ofSeconds(1), Duration.ofMinutes(2));
    var recovered = new CountDownLatch(1);
    try (var nodes = new TestCluster(folder, 3)) {
      for (int number = 1; number <= 3; number++) {
        FaultyDisk disk = disks.get(number - 1);
        nodes.begin(number, options -> options.disk(disk).diskLimits(limits));
      }
      nodes.createBucket("B");
      int slow = nodes.leader();
      int other = 1 + slow % 3;
      var control = nodes.node("n" + other).cluster().orElseThrow();
      var bucket = TestCluster.once(() -> nodes.store(other).bucket("B"));

      if (call.equals("sync")) {
        disks.get(slow - 1).holdSyncs(".segment", recovered);
      } else {
        disks.get(slow - 1).holdWrites(recovered);
      }
      try {
        Eventually.until(
            LONG,
            "another leader",
            () -> {
              TestCluster.putOrFind(bucket, "k", "v");
              return Eventually.within(LONG, control.status())
                  .leader()
                  .filter(leader -> leader.number() != slow)
                  .isPresent();
            });

        assertNotEquals(-1, TestCluster.putOrFind(bucket, "after", "v"));
        ClusterStatus status = Eventually.within(LONG, control.status());
        var node = status.nodes().get(slow - 1);
        // A node that cannot store the new term may not get as far as the status request.
        assertTrue(node.slowDisk() || (call.equals("write") && !node.answers()), status::toString);
      } finally {
        recovered.countDown();
      }
    }
  }

  @Test
  @Tag("G17")
  @Tag("extended")
  void shouldStepDownWhenAReadForALaggingFollowerBlocks() throws Exception {
    List<FaultyDisk> disks = List.of(new FaultyDisk(), new FaultyDisk(), new FaultyDisk());
    var limits = new DiskLimits(Duration.ofSeconds(1), Duration.ofMinutes(2));
    var recovered = new CountDownLatch(1);
    try (var nodes = new TestCluster(folder, 3)) {
      for (int number = 1; number <= 3; number++) {
        FaultyDisk disk = disks.get(number - 1);
        nodes.begin(number, options -> options.disk(disk).diskLimits(limits));
      }
      nodes.createBucket("B");
      int leader = nodes.leader();
      int lagging = 1 + leader % 3;
      var bucket = TestCluster.once(() -> nodes.store(1 + lagging % 3).bucket("B"));
      nodes.stop(lagging);
      for (int i = 0; i < 20; i++) {
        TestCluster.putOrFind(bucket, "missed" + i, "v");
      }

      disks.get(leader - 1).holdReads(recovered);
      try {
        nodes.open(lagging, options -> options.diskLimits(limits));

        // Only another leader can bring the follower up to date.
        assertTrue(
            TestCluster.once(() -> nodes.store(lagging).bucket("B").get("missed19")).isPresent());
        assertNotEquals(-1, TestCluster.putOrFind(bucket, "after", "v"));
      } finally {
        recovered.countDown();
      }
    }
    assertEquals(
        List.of(),
        disks.stream()
            .flatMap(disk -> disk.callers().stream())
            .filter(thread -> thread.startsWith("holdfast-peers-") && !thread.contains("-work"))
            .toList(),
        "event loops that used the disk");
  }
}
