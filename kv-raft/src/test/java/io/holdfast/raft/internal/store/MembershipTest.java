package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests adding and removing the nodes of a cluster in this JVM. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G32")
@Tag("extended")
class MembershipTest {
  @TempDir Path folder = Path.of("");
  private TestCluster nodes;

  @BeforeEach
  void findPorts() throws IOException {
    nodes = new TestCluster(folder, 5);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private void startThree() throws Exception {
    for (String name : List.of("n1", "n2", "n3")) {
      open(name, ClusterOptions.of(name, three()).begin());
    }
    once(() -> store("n1").createBucket(BucketConfig.of("B")));
    until("n1", status -> status.version() > 0 && votes(status, 3));
    for (String name : List.of("n1", "n2", "n3")) {
      // Kept beside the log, for the next start.
      Eventually.until(LONG, "no peers", () -> Files.exists(folder.resolve(name).resolve("peers")));
    }
  }

  @Test
  void shouldAddANodeAsSoonAsANewClusterAcceptsWrites() throws Exception {
    for (String name : List.of("n1", "n2", "n3")) {
      open(name, ClusterOptions.of(name, three()).begin());
    }
    once(() -> store("n1").createBucket(BucketConfig.of("B")));

    now(cluster("n1").add("n4", address("n4")));

    until("n2", status -> status.version() == 2 && status.nodes().size() == 4);
  }

  @Test
  void shouldRemoveTwoLostNodesThatNeedASnapshot() throws Exception {
    nodes.begin(options -> options.snapshotEvery(1 << 20, 20));
    Bucket bucket = once(() -> store("n1").createBucket(BucketConfig.of("B")));
    until("n1", status -> status.version() > 0 && votes(status, 5));
    nodes.stop(4);
    nodes.stop(5);
    for (int i = 0; i < 200; i++) {
      TestCluster.putOrFind(bucket, "k" + i, "v");
    }

    now(cluster("n1").remove("n5"));
    until("n1", status -> votes(status, 4));
    // The leader offers the snapshot to n4 again at each heartbeat.
    Thread.sleep(1_000);
    now(cluster("n1").remove("n4"));

    until("n1", status -> votes(status, 3));
  }

  private Map<String, InetSocketAddress> three() {
    var three = new TreeMap<>(nodes.addresses());
    three.keySet().retainAll(List.of("n1", "n2", "n3"));
    return three;
  }

  private void open(String name, ClusterOptions cluster) {
    open(name, folder.resolve(name), cluster);
  }

  private void open(String name, Path directory, ClusterOptions cluster) {
    nodes.open(name, directory, cluster, options -> options.openWait(Duration.ofSeconds(20)));
  }

  private KeyValueStore store(String name) {
    return nodes.node(name).store();
  }

  private ClusterControl cluster(String name) {
    return nodes.node(name).cluster().orElseThrow();
  }

  private InetSocketAddress at(String name) {
    return Objects.requireNonNull(nodes.addresses().get(name));
  }

  private String address(String name) {
    InetSocketAddress at = at(name);
    return at.getHostString() + ":" + at.getPort();
  }

  private static boolean votes(ClusterStatus status, int voters) {
    return status.nodes().size() == voters
        && status.nodes().stream()
            .allMatch(node -> node.role() == Role.LEADER || node.role() == Role.FOLLOWER);
  }

  private ClusterStatus until(String at, Predicate<ClusterStatus> expected) throws Exception {
    var found = new AtomicReference<ClusterStatus>();
    try {
      Eventually.until(
          LONG,
          "what is expected of the nodes",
          () -> {
            ClusterStatus status = cluster(at).status().join();
            found.set(status);
            return expected.test(status);
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + ", but " + found.get(), e);
    }
    return Objects.requireNonNull(found.get());
  }

  private static <T> T now(CompletableFuture<T> change) {
    try {
      return change.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof HoldfastException known ? known : e;
    }
  }

  private String leader() throws Exception {
    return until("n1", status -> status.leader().isPresent()).leader().orElseThrow().name();
  }

  private String follower() throws Exception {
    return leader().equals("n3") ? "n2" : "n3";
  }

  @Test
  void shouldGrowAStandaloneStoreToThreeNodesWithItsData() throws Exception {
    Path directory = folder.resolve("n1");
    try (var alone = DurableStore.open(DurableStoreOptions.at(directory).build())) {
      Bucket bucket = alone.createBucket(BucketConfig.of("B"));
      for (int i = 0; i < 100; i++) {
        bucket.put("k" + i, "v" + i);
      }
    }
    InetSocketAddress first = at("n1");
    open("n1", ClusterOptions.of("n1", Map.of("n1", first)));
    until("n1", status -> votes(status, 1));

    String second = once(() -> now(cluster("n1").add("n2", address("n2"))));
    String third = once(() -> now(cluster("n1").add("n3", address("n3"))));
    open("n2", ClusterOptions.join("n2", second));
    open("n3", ClusterOptions.join("n3", third));

    until("n3", status -> votes(status, 3));
    for (String name : List.of("n1", "n2", "n3")) {
      assertEquals(100, once(() -> store(name).bucket("B").keys()).items().size(), name);
    }
    store("n1").close();
    once(() -> store("n2").bucket("B").put("after", "v"));
    assertEquals(
        "v", once(() -> store("n3").bucket("B").get("after")).orElseThrow().value().utf8());
    // It is now an ordinary member. The others find it, although its configuration names none of
    // them.
    open("n1", ClusterOptions.of("n1", Map.of("n1", first)));
    assertEquals(
        "v", once(() -> store("n1").bucket("B").get("after")).orElseThrow().value().utf8());
  }

  @Test
  void shouldReplaceAWipedNodeAndRejectItsOldInstance() throws Exception {
    startThree();
    String lost = follower();
    store(lost).close();
    String other = lost.equals("n2") ? "n3" : "n2";
    once(() -> store(other).bucket("B").put("while", "away"));

    String token = once(() -> now(cluster(other).heal(lost)));
    open(lost, folder.resolve("new"), ClusterOptions.join(lost, token));

    ClusterStatus healed = until(other, status -> votes(status, 3));
    NodeStatus back =
        healed.nodes().stream().filter(node -> node.name().equals(lost)).findFirst().orElseThrow();
    assertEquals(1, back.incarnation());
    assertEquals(
        "away", once(() -> store(lost).bucket("B").get("while")).orElseThrow().value().utf8());
    store(lost).close();
    // A node starts on the old directory, and the others ignore it.
    try (var log = new LogText()) {
      open(lost, ClusterOptions.of(lost, three()));
      Eventually.until(
          LONG,
          "both refuse it",
          () -> log.lines("this instance of node '" + back.name() + "' has been replaced") >= 2);
    }
    KeyValueStore old = store(lost);
    assertThrows(UnavailableException.class, () -> old.bucket("B").put("k", "from the dead"));
  }

  @Test
  void shouldRejectAJoinTokenReusedFromAnotherDataDirectory() throws Exception {
    startThree();
    String token = once(() -> now(cluster("n1").add("n4", address("n4"))));
    open("n4", ClusterOptions.join("n4", token));
    until("n1", status -> votes(status, 4));
    store("n4").close();

    var refused =
        assertThrows(
            DirectoryRefusedException.class,
            () -> open("n4", folder.resolve("wiped"), ClusterOptions.join("n4", token)));

    assertTrue(message(refused).contains("another directory has joined"), message(refused));
    // It is not admitted as a returning member either.
    String end =
        TestCluster.endOf(() -> {
          var alone = ClusterOptions.of("n4", Map.of("n4", at("n4")));
          open("n4", folder.resolve("wiped"), alone);
          return store("n4");
        });
    assertTrue(end.contains("cluster heal"), end);
    assertThrows(
        DirectoryRefusedException.class,
        () -> open("n4", folder.resolve("wiped"), ClusterOptions.join("n4", token)));
    // The node that has joined restarts with the same options.
    open("n4", ClusterOptions.join("n4", token));
    assertEquals(Role.FOLLOWER, role(until("n4", status -> votes(status, 4)), "n4"));
  }

  private static String message(Throwable failure) {
    return String.valueOf(failure.getMessage());
  }

  private static Role role(ClusterStatus status, String name) {
    return status.nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow()
        .role();
  }

  @Test
  void shouldReplaceEveryNodeInTurnUnderLoadAndLoseNothing() throws Exception {
    startThree();
    var over = new AtomicBoolean();
    var acknowledged = new ArrayList<Integer>();
    Bucket at = store("n3").bucket("B");
    var load = new Thread(() -> write(at, over, acknowledged), "load");
    load.start();
    try {
      for (int i = 1; i <= 2; i++) {
        String old = "n" + i;
        String fresh = "n" + (i + 3);
        String token = once(() -> now(cluster("n3").add(fresh, address(fresh))));
        open(fresh, ClusterOptions.join(fresh, token));
        until("n3", status -> votes(status, 4));
        once(() -> now(cluster("n3").remove(old)));
        until("n3", status -> votes(status, 3));
        store(old).close();
      }
    } finally {
      over.set(true);
      load.join();
    }
    assertTrue(acknowledged.size() > 20, "only " + acknowledged.size() + " writes: no load");
    for (String name : List.of("n3", "n4", "n5")) {
      var kept = once(() -> store(name).bucket("B").keys()).items();
      for (Integer number : acknowledged) {
        assertTrue(kept.contains("w" + number), () -> name + " has lost w" + number);
      }
    }
  }

  private static void write(Bucket at, AtomicBoolean over, List<Integer> acknowledged) {
    for (int i = 0; !over.get(); i++) {
      try {
        at.put("w" + i, "v");
        acknowledged.add(i);
      } catch (InterruptedException nobodyDoes) {
        return;
      } catch (HoldfastException notKnown) {
        // The write was not acknowledged, so no guarantee applies.
      }
    }
  }

  @Test
  void shouldTransferLeadership() throws Exception {
    startThree();
    String heir = follower();

    once(() -> now(cluster("n1").transfer(heir)));

    until("n1", status -> status.leader().filter(node -> node.name().equals(heir)).isPresent());
    assertThrows(InvalidArgumentException.class, () -> now(cluster("n1").transfer("nobody")));
  }

  @Test
  void shouldKeepAcceptingWritesAfterTheLeaderRemovesItself() throws Exception {
    startThree();
    String leader = leader();

    once(() -> now(cluster(leader).remove(leader)));

    String left = leader.equals("n1") ? "n2" : "n1";
    ClusterStatus after = until(left, status -> votes(status, 2));
    assertTrue(after.nodes().stream().noneMatch(node -> node.name().equals(leader)));
    once(() -> store(left).bucket("B").put("k", "v"));
    var last = assertThrows(InvalidArgumentException.class, () -> now(cluster(left).remove(left)));
    assertTrue(message(last).contains("one of the last 2 voters"), message(last));
  }

  /** An operator may stop a node as soon as its removal is confirmed. */
  @Test
  void shouldContinueWhenTwoNodesAreRemovedAndStoppedTogether() throws Exception {
    startThree();
    String leader = leader();
    List<String> others = Stream.of("n1", "n2", "n3").filter(each -> !each.equals(leader)).toList();
    var removals =
        others.stream().map(each -> Map.entry(each, cluster(leader).remove(each))).toList();

    int removed = 0;
    for (Map.Entry<String, CompletableFuture<Void>> each : removals) {
      try {
        now(each.getValue());
        removed++;
        store(each.getKey()).close();
      } catch (UnavailableException | InvalidArgumentException refused) {
        // One of the two is needed.
      }
    }

    assertEquals(1, removed);
    assertTrue(votes(cluster(leader).status().join(), 2), "a removed node still had its vote");
    once(() -> store(leader).bucket("B").put("k", "v"));
  }

  @Test
  void shouldAnnounceTheNewAddressOfAMovedNode() throws Exception {
    startThree();
    String moving = follower();
    store(moving).close();
    var told = new TreeMap<>(three());
    told.put(moving, at("n5"));

    open(moving, ClusterOptions.of(moving, told));

    until(
        "n1",
        status ->
            status.nodes().stream()
                .anyMatch(node ->
                    node.name().equals(moving)
                        && node.address().equals(address("n5"))
                        && node.answers()));
    once(() -> store(moving).bucket("B").put("k", "v"));
  }

  @Test
  void shouldRejectMembershipChangesThatAreInvalidOrWouldLoseTheQuorum() throws Exception {
    startThree();
    refused("already", () -> now(cluster("n1").add("n2", address("n5"))));
    refused("same peer address", () -> now(cluster("n1").add("n9", address("n2"))));
    refused("HOST:PORT", () -> now(cluster("n1").add("n9", "nowhere")));
    refused("node name", () -> now(cluster("n1").add("n 9", address("n5"))));
    refused("no node 'n9'", () -> now(cluster("n1").remove("n9")));
    refused("while it is running", () -> now(cluster("n1").heal("n2")));
    refused("invalid join token", () -> ClusterOptions.join("n9", "word"));
    String token = once(() -> now(cluster("n1").add("n4", address("n4"))));
    refused("truncated or corrupt", () -> ClusterOptions.join("n4", token.substring(0, 40)));
    refused("is for 'n4'", () -> ClusterOptions.join("n5", token));
    String gone = follower();
    store(gone).close();
    String other = gone.equals("n2") ? "n3" : "n2";
    var majority = assertThrows(UnavailableException.class, () -> now(cluster("n1").remove(other)));
    assertTrue(message(majority).contains("no majority"), message(majority));
  }

  private static void refused(String words, Runnable step) {
    var wrong = assertThrows(InvalidArgumentException.class, step::run);
    assertTrue(message(wrong).contains(words), message(wrong));
  }

  /** A node that has lost its data must not return as if it still had it. */
  @Test
  @Tag("G13")
  void shouldRefuseTheDirectoryOfAnotherNodeOfTheCluster() throws Exception {
    startThree();
    store("n1").close();
    assertTrue(Files.exists(folder.resolve("n1").resolve("peers")));

    var refused =
        assertThrows(
            DirectoryRefusedException.class,
            () -> open("n2x", folder.resolve("n1"), ClusterOptions.of("n2", three())));

    assertTrue(message(refused).contains("belongs to node 'n1'"), message(refused));
    once(() -> store("n2").bucket("B").put("k", "the others go on"));
  }
}
