package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the slips of an operator that could leave two clusters on one set of addresses. */
@Tag("G13")
@Tag("extended")
@Timeout(120)
class SecondClusterTest {
  private static final Duration LONG = Duration.ofSeconds(40);

  @TempDir Path directory;
  private final Map<String, HoldfastNode> nodes = new HashMap<>();
  private final Map<String, InetSocketAddress> all = new TreeMap<>();

  @BeforeEach
  void chooseAddresses() throws IOException {
    OwnAddress.choose().free(3).forEach(free -> all.put("n" + (all.size() + 1), free));
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(HoldfastNode::halt);
  }

  @Test
  void shouldRefuseToFoundAClusterAtTheAddressOfAHealedFirstNode() throws Exception {
    startAll();
    lose("n1");
    Eventually.once(LONG, HoldfastException.class, () -> nodes.get("n2").store().buckets());
    String printed = at("n2", 0, "cluster heal n1");

    assertRefused("n1", only("n1"));
    assertFalse(Files.exists(directory.resolve("n1")));

    var command = Pattern.compile("holdfast server --node n1 --join (\\S+)").matcher(printed);
    assertTrue(command.find(), printed);
    assertTrue(
        printed.contains("lists all nodes, as on Kubernetes, it rejoins unchanged"), printed);
    nodes.put("n1", node("n1").join(command.group(1)).start());
    awaitHealthy("n1");
  }

  @Test
  void shouldRefuseARestoreWhileAnyOldNodeRuns() throws Exception {
    startAll();
    lose("n1");
    restore();

    assertRefused("n1", all);
    assertRefused("n1", only("n1"));

    nodes.get("n2").halt();
    String message = assertThrows(HoldfastException.class, () -> start("n1", all)).getMessage();
    assertTrue(message.contains("node n3 at"), message);

    nodes.get("n3").halt();
    start("n1", all);
    awaitServing("n1");
  }

  @Test
  void shouldRefuseARestoreIfTheFirstInquiryTimesOut() throws Exception {
    startAll();
    lose("n1");
    restore();
    try (var proxy = new FaultProxy(all.get("n2"))) {
      // If the request were held too, n2 would close the connection before the timeout.
      proxy.holdReplies();
      var list =
          Map.of(
              "n1", all.get("n1"), "n2", proxy.address(), "n3", OwnAddress.choose().free(1).get(0));
      var refusal = CompletableFuture.runAsync(() -> assertRefused("n1", list));

      Eventually.until(LONG, "a second inquiry", () -> proxy.connections() > 1);
      proxy.heal();

      refusal.get();
    }
  }

  @Test
  @Repairs(Kind.OTHER_CLUSTER)
  void shouldKeepServingAndReportWhenTheOldClusterReturns() throws Exception {
    startAll();
    stop();
    lose("n1");
    restore();
    start("n1", all);
    awaitServing("n1");
    try (var log = new LogText()) {
      start("n2", all);
      start("n3", all);
      awaitServing("n2");
      nodes.get("n1").halt();
      start("n1", all);
      awaitServing("n1");

      for (String name : List.of("n1", "n2")) {
        awaitOtherCluster(name);
        assertTrue(at(name, 1, "cluster status --check").contains("another cluster"));
      }
      assertEquals(0, log.lines("move its directory away"));
    }
    RepairCheck.inGauge(nodes.get("n2"), Kind.OTHER_CLUSTER);
    try (var healthy = new RepairCheck.HealthyClient(nodes.get("n2").store(), true)) {
      assertTrue(at("n2", 1, "status").contains("run on each: holdfast cluster status\n"));
      at("n2", 0, "cluster status");
      healthy.assertUnharmed("", Kind.OTHER_CLUSTER);
    }
  }

  @Test
  void shouldTellCopiesOfARecoveredDirectoryApart() throws Exception {
    restore();
    Path first = directory.resolve("n1");
    CommandOutput.of(0, "recover --yes --data " + first);
    WrongStoreTest.copy(first, directory.resolve("n2"));
    start("n1", all);
    awaitServing("n1");
    assertRefused("n2", all);

    String id = clusterId("n1");
    stop();
    start("n2", all);
    assertNotEquals(id, clusterId("n2"));
  }

  @Test
  void shouldIgnoreAnUnrelatedClusterAtAFormerAddress() throws Exception {
    startAll();
    nodes.get("n3").halt();
    try (var log = new LogText()) {
      start("solo", Map.of("solo", all.get("n3")));
      awaitServing("solo");
      Eventually.until(LONG, "both hellos", () -> log.lines(": the peer belongs to cluster") >= 4);
    }
    at("solo", 0, "cluster status --check");
  }

  @Test
  void shouldRestartWithItsOwnListAfterAllNodesHaveMoved() throws Exception {
    startAll();
    var lists = new HashMap<String, Map<String, InetSocketAddress>>();
    for (String name : List.copyOf(all.keySet())) {
      nodes.get(name).close();
      all.put(name, OwnAddress.choose().free(1).get(0));
      lists.put(name, Map.copyOf(all));
      start(name, all);
      awaitServing(name);
    }
    awaitHealthy("n1");
    nodes.get("n1").close();
    start("n1", lists.get("n1"));
    awaitServing("n1");
  }

  @Test
  void shouldRefuseTheListOfAnotherClusterThatReusesItsAddress() throws Exception {
    startAll();
    nodes.get("n1").close();
    var free = OwnAddress.choose().free(2);
    var other = Map.of("n1", all.get("n1"), "n2", free.get(0), "n3", free.get(1));

    for (int attempt = 0; attempt < 2; attempt++) {
      var refused = assertThrows(HoldfastException.class, () -> start("n1", other));
      assertTrue(
          refused.getMessage().contains("does not match the configured nodes"),
          refused::getMessage);
    }

    start("n1", all);
    awaitServing("n1");
  }

  @Test
  void shouldRefuseACopyOfARunningNodeButNotAMove() throws Exception {
    startAll();
    nodes.get("n3").close();
    WrongStoreTest.copy(directory.resolve("n3"), directory.resolve("copy"));
    start("n3", all);
    var moved = new TreeMap<>(all);
    moved.put("n3", OwnAddress.choose().free(1).get(0));
    var copy = node("n3").data(directory.resolve("copy")).cluster(moved);

    String message = assertThrows(HoldfastException.class, copy::start).getMessage();
    assertTrue(message.contains("is a copy") && message.contains("holdfast recover"), message);

    try (var log = new LogText()) {
      nodes.get("n3").close();
      WrongStoreTest.copy(directory.resolve("n3"), directory.resolve("moved"));
      nodes.put("moved", node("n3").data(directory.resolve("moved")).cluster(moved).start());
      awaitHealthy("moved");
      assertEquals(0, log.lines("Two processes"));
    }
  }

  private HoldfastNode.Builder node(String name) {
    return HoldfastNode.builder()
        .data(directory.resolve(name))
        .node(name)
        .listen(0)
        .http(0)
        .electionTimeout(Duration.ofSeconds(1));
  }

  private Map<String, InetSocketAddress> only(String name) {
    return Map.of(name, all.get(name));
  }

  private void start(String name, Map<String, InetSocketAddress> list) {
    nodes.put(name, node(name).cluster(list).newCluster().start());
  }

  private void startAll() throws Exception {
    all.keySet().forEach(name -> start(name, all));
    for (String name : all.keySet()) {
      Eventually.until(
          LONG, "the member list", () -> Files.exists(directory.resolve(name + "/peers")));
    }
    awaitHealthy("n1");
  }

  private void lose(String name) throws IOException {
    nodes.get(name).halt();
    Files.move(directory.resolve(name), directory.resolve("lost"));
  }

  private void restore() throws Exception {
    Path backup = directory.resolve("backup");
    try (var source = HoldfastNode.builder().memory().start()) {
      source.store().createBucket(BucketConfig.of("saved"));
      source.backup(backup);
    }
    CommandOutput.of(0, "restore " + backup + " --data " + directory.resolve("n1"));
  }

  private void assertRefused(String name, Map<String, InetSocketAddress> list) {
    String message = assertThrows(HoldfastException.class, () -> start(name, list)).getMessage();
    assertTrue(message.contains("cluster heal " + name) && message.contains("stop all"), message);
  }

  private void awaitServing(String name) throws Exception {
    Eventually.once(
        LONG,
        HoldfastException.class,
        () -> nodes.get(name).store().openOrCreateBucket(BucketConfig.of("B")).put("k", "v"));
  }

  private void awaitHealthy(String name) throws Exception {
    awaitServing(name);
    Eventually.until(
        LONG,
        "a healthy cluster",
        () -> Holdfast.run("cluster", "status", "--check", "--url", url(name)) == 0);
  }

  private void awaitOtherCluster(String name) throws Exception {
    Eventually.until(
        LONG, "the report", () -> at(name, 1, "status --json").contains("other-cluster"));
  }

  private String at(String name, int exitCode, String command) {
    return CommandOutput.of(exitCode, command + " --url " + url(name));
  }

  private String clusterId(String name) {
    return Eventually.within(LONG, nodes.get(name).cluster().orElseThrow().status()).cluster();
  }

  private String url(String name) {
    return nodes.get(name).url().orElseThrow();
  }
}
