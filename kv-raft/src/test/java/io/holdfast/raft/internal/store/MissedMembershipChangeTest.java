package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static io.holdfast.raft.internal.store.TestCluster.putOrFind;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node n2 is down while the membership changes, and returns with an outdated member list. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G32")
@Tag("extended")
class MissedMembershipChangeTest {
  private static final int SNAPSHOT_ENTRIES = 20;

  private final Path folder;
  private final TestCluster nodes;
  private final Map<String, InetSocketAddress> founders;

  MissedMembershipChangeTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.nodes = new TestCluster(folder, 4);
    this.founders = nodes.addresses().headMap("n4");
  }

  @BeforeEach
  void startThreeNodesAndStopOne() throws Exception {
    for (String name : founders.keySet()) {
      open(name, ClusterOptions.of(name, founders).begin());
    }
    once(() -> nodes.store(1).createBucket(BucketConfig.of("B")));
    Eventually.until(LONG, "a member list", () -> Files.exists(folder.resolve("n2/peers")));
    nodes.stop(2);
    putOrFind(bucket(1), "missed", "v");
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void shouldDownloadASnapshotFromAnAddedLeader() throws Exception {
    addFourthNode();
    transferTo("n4");
    compactLog();

    open("n2", ClusterOptions.of("n2", founders));

    assertEquals("v", once(() -> bucket(2).get("missed")).orElseThrow().value().utf8());
  }

  /** The new address is not even in the leader's member list: committing it needs n2. */
  @Test
  void shouldDownloadASnapshotFromAMovedLeader() throws Exception {
    compactLog();
    nodes.stop(3);
    nodes.stop(1);
    var moved = new TreeMap<>(founders);
    moved.put("n1", spareAddress());

    open("n1", ClusterOptions.of("n1", moved));
    open("n2", ClusterOptions.of("n2", founders));

    assertEquals("v", once(() -> bucket(2).get("missed")).orElseThrow().value().utf8());
  }

  @Test
  void shouldElectANewMemberEvenIfAVoterMissedItsAddition() throws Exception {
    addFourthNode();
    transferTo("n1");
    once(() -> Waiting.on(control("n1").remove("n3").thenApply(done -> true)));
    nodes.stop(3);
    putOrFind(bucket(4), "last", "v");
    nodes.stop(1);

    open("n2", ClusterOptions.of("n2", founders));

    assertEquals("v", once(() -> bucket(2).get("last")).orElseThrow().value().utf8());
  }

  @Test
  void shouldRejectTheOldJoinTokenWhenReplacingAWipedNode() throws Exception {
    open("n2", ClusterOptions.of("n2", founders));
    String old = addFourthNode();
    nodes.stop(4);
    String renewed = once(() -> Waiting.on(control("n1").heal("n4")));
    Path wiped = folder.resolve("wiped");

    var refused =
        assertThrows(
            DirectoryRefusedException.class,
            () -> open("n4", wiped, ClusterOptions.join("n4", old)));

    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains("the new join token"), message);
    open("n4", wiped, ClusterOptions.join("n4", renewed));
    assertEquals("v", once(() -> bucket(4).get("missed")).orElseThrow().value().utf8());
  }

  private String addFourthNode() throws Exception {
    String address = spareAddress().getHostString() + ":" + spareAddress().getPort();
    String token = once(() -> Waiting.on(control("n1").add("n4", address)));
    open("n4", ClusterOptions.join("n4", token));
    Eventually.until(LONG, "n4 to vote", () -> hasRole("n4", Role.FOLLOWER, Role.LEADER));
    return token;
  }

  private void transferTo(String name) throws Exception {
    Eventually.until(
        LONG,
        name + " to lead",
        () -> {
          control("n1").transfer(name).exceptionally(refused -> null).join();
          return hasRole(name, Role.LEADER);
        });
  }

  private boolean hasRole(String name, Role... roles) {
    ClusterStatus status = control("n1").status().join();
    return status.nodes().stream()
        .anyMatch(node -> node.name().equals(name) && List.of(roles).contains(node.role()));
  }

  private void compactLog() throws Exception {
    for (int i = 0; i < 10 * SNAPSHOT_ENTRIES; i++) {
      putOrFind(bucket(1), "k" + i, "v");
    }
  }

  private void open(String name, ClusterOptions cluster) {
    open(name, folder.resolve(name), cluster);
  }

  private void open(String name, Path directory, ClusterOptions cluster) {
    nodes.open(
        name, directory, cluster, options -> options.snapshotEvery(1 << 20, SNAPSHOT_ENTRIES));
  }

  private InetSocketAddress spareAddress() {
    return Objects.requireNonNull(nodes.addresses().get("n4"));
  }

  private Bucket bucket(int node) throws Exception {
    return once(() -> nodes.store(node).bucket("B"));
  }

  private ClusterControl control(String name) {
    return nodes.node(name).cluster().orElseThrow();
  }
}
