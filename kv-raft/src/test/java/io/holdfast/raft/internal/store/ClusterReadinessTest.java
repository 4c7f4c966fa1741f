package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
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

/** When the cluster's status reports a node as ready. */
@Tag("extended")
@Timeout(120)
class ClusterReadinessTest {
  /** A node is also unready after this long without contact, which must not decide a test. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

  @TempDir Path folder = Path.of("");

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldBecomeReadyWithoutAnyRequest(int size) throws Exception {
    try (var nodes = begin(size)) {
      awaitAllReady(nodes, 1, size);
    }
  }

  @Test
  void shouldReportAnAddedNodeAsReadyWithoutAnyRequest() throws Exception {
    try (var nodes = begin(1)) {
      awaitAllReady(nodes, 1, 1);
      var free = OwnAddress.choose().free(1).get(0);
      var control = nodes.node("n1").cluster().orElseThrow();
      String token =
          Eventually.within(LONG, control.add("n2", free.getHostString() + ":" + free.getPort()));

      nodes.open("n2", nodes.directory(2), ClusterOptions.join("n2", token), options -> options);

      awaitAllReady(nodes, 1, 2);
    }
  }

  @Test
  void shouldNotReportARestartedNodeAsReadyUntilItHasCaughtUp() throws Exception {
    var peers = new FaultyPeers();
    var applying = new CountDownLatch(1);
    try (var nodes = new TestCluster(folder, 3, ELECTION_TIMEOUT)) {
      nodes.openGroupsWith(peers);
      nodes.begin(options -> options);
      awaitAllReady(nodes, 1, 3);
      int leader = nodes.leader();
      int follower = 1 + leader % 3;
      nodes.stop(follower);
      var _ =
          TestCluster.once(() -> nodes.store(leader).openOrCreateBucket(BucketConfig.of("missed")));
      peers.holdApply(follower, applying);
      try {
        nodes.open(follower, options -> options);
        Eventually.until(LONG, "a reply", () -> status(nodes, leader).get(follower - 1).answers());
        Eventually.pass(Duration.ofSeconds(1));

        assertFalse(status(nodes, leader).get(follower - 1).ready());
      } finally {
        applying.countDown();
      }
      awaitAllReady(nodes, leader, 3);
    }
  }

  /** As in a server, even a single node runs on SOFAJRaft. */
  private TestCluster begin(int size) throws Exception {
    var nodes = new TestCluster(folder, size);
    nodes.openGroupsWith(EngineGroup::open);
    return nodes.begin(options -> options);
  }

  private static void awaitAllReady(TestCluster nodes, int asked, int size) throws Exception {
    Eventually.until(
        LONG,
        "ready nodes",
        () -> status(nodes, asked).stream().filter(NodeStatus::ready).count() == size);
  }

  private static List<NodeStatus> status(TestCluster nodes, int asked) throws Exception {
    return Eventually.within(LONG, nodes.node("n" + asked).cluster().orElseThrow().status())
        .nodes();
  }
}
