package io.holdfast.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.InProcessCli;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.DocumentedCommands;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands of {@code docs/operations/runbook.md} on server processes with default
 * settings.
 */
@Tag("G46")
@Tag("G47")
@Tag("extended")
@Timeout(300)
class RunbookIT {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Path PAGE = Path.of("../..", "docs/operations/runbook.md");
  private static final List<Integer> NODES = List.of(1, 2, 3);

  @TempDir Path folder;

  private final Map<Integer, ServerProcess> servers = new ConcurrentHashMap<>();
  private final ThreadScheduler scheduler = ThreadScheduler.create("runbook");
  private String host;
  private List<InetSocketAddress> ports;

  @BeforeEach
  void chooseAddresses() throws IOException {
    OwnAddress own = OwnAddress.choose();
    host = own.host();
    ports = own.free(7);
    register(NODES);
  }

  @AfterEach
  void stop() throws InterruptedException {
    killAll();
    scheduler.close();
  }

  private void killAll() throws InterruptedException {
    for (ServerProcess server : servers.values()) {
      server.kill();
    }
  }

  /** Makes these nodes' names resolve. The servers use no other name service. */
  private void register(List<Integer> nodes) throws IOException {
    Files.write(
        folder.resolve("hosts"),
        nodes.stream().map(node -> host + " pod" + node + ".test").toList());
  }

  private Path data(int node) {
    return folder.resolve("n" + node);
  }

  private String url(int node) {
    return "nats://" + host + ":" + ports.get(2 + node).getPort();
  }

  /** Returns the arguments of the page's command that starts with {@code prefix}. */
  private List<String> documented(String prefix, int node) throws IOException {
    String start = "holdfast " + prefix;
    String line =
        DocumentedCommands.block(PAGE, start).stream()
            .filter(each -> each.startsWith(start))
            .findFirst()
            .orElseThrow();
    String peers =
        NODES.stream()
            .map(each -> "n%d=pod%d.test:%d".formatted(each, each, ports.get(each - 1).getPort()))
            .collect(Collectors.joining(","));
    var values =
        Map.of(
            "$NODE",
            "n" + node,
            "$PEERS",
            peers,
            "$DATA",
            data(node).toString(),
            "$COPY",
            data(node).toString(),
            "holdfast.backup",
            folder.resolve("backup").toString());
    return new DocumentedCommands.Shown(PAGE, line.replaceAll("\\s+#.*", ""))
        .words().stream()
            .skip(1)
            .map(word -> values.getOrDefault(word, word))
            .collect(Collectors.toCollection(ArrayList::new));
  }

  private void run(String prefix, int node, String... more) throws IOException {
    List<String> words = documented(prefix, node);
    words.addAll(List.of(more));
    assertEquals(ExitCode.DONE, InProcessCli.run(words.toArray(String[]::new)), words::toString);
  }

  /** Starts a node, always with the same command line. */
  private void start(int node) throws IOException {
    List<String> words = documented("server --data", node);
    words.addAll(List.of("--host", host));
    servers.put(
        node,
        ServerProcess.startUnder(
            withHostsFile(),
            data(node),
            ports.get(2 + node).getPort(),
            words.stream().skip(3).toArray(String[]::new)));
  }

  private List<String> withHostsFile() {
    return List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + folder.resolve("hosts"));
  }

  private void startAll() throws Exception {
    for (int node : NODES) {
      start(node);
    }
    awaitHealthy();
  }

  private void lose(int node) throws Exception {
    Objects.requireNonNull(servers.get(node)).kill();
    Files.move(data(node), Files.createTempDirectory(folder, "lost").resolve("data"));
  }

  private RemoteCluster admin() throws InterruptedException {
    return RemoteCluster.connect(RemoteOptions.to(url(1)).build(), scheduler);
  }

  private KeyValueStore connect(int node) throws InterruptedException {
    return RemoteStore.connect(RemoteOptions.to(url(node)).build());
  }

  /** An empty node reopens to join, and can be a voter before it serves clients again. */
  private void awaitHealthy() throws Exception {
    try (var admin = once(this::admin)) {
      Eventually.until(
          LONG,
          "three voters that serve clients",
          () ->
              Waiting.on(admin.status()).nodes().stream()
                  .allMatch(node ->
                      node.answers()
                          && !node.clients().isEmpty()
                          && (node.role() == ClusterStatus.Role.LEADER
                              || node.role() == ClusterStatus.Role.FOLLOWER)));
      Eventually.until(
          LONG, "the default quota", () -> once(() -> Waiting.on(admin.quota())).isDefault());
    }
  }

  private static <T> T once(Eventually.Step<T> step) throws Exception {
    return Eventually.once(LONG, UnavailableException.class, step);
  }

  private Entry colour(int node) throws Exception {
    try (var store = connect(node)) {
      return once(() -> store.bucket("B").get("colour")).orElseThrow();
    }
  }

  private void awaitLog(int node, String text) throws Exception {
    Path log = folder.resolve("n" + node + ".err");
    Eventually.until(LONG, text, () -> Files.exists(log) && Files.readString(log).contains(text));
  }

  @Test
  @Tag("soak")
  void shouldRecoverFromDnsNodeAndQuorumFailuresWithTheSameStartCommand() throws Exception {
    register(List.of(1, 2));
    var late =
        new FutureTask<>(() -> {
          start(3);
          return true;
        });
    scheduler.execute(late);
    start(1);
    start(2);
    awaitLog(3, "host name 'pod3.test' to resolve");
    awaitLog(1, "pod3.test does not resolve");
    register(NODES);
    late.get();
    awaitHealthy();
    try (var store = connect(1)) {
      store.createBucket(BucketConfig.of("B")).put("colour", "blue");
    }

    lose(2);
    assertEquals(ExitCode.LOCAL_FAULT, exitStatus(2));
    awaitLog(2, "cluster heal");
    run("cluster heal", 2, "--url", url(1));
    start(2);
    awaitHealthy();
    Entry before = colour(2);

    killAll();
    lose(1);
    run("doctor", 2);
    run("recover", 2, "--yes");
    start(2);
    start(3);
    awaitLog(3, "rejected n3");
    lose(3);
    start(1);
    start(3);
    awaitHealthy();
    run("cluster status", 1, "--url", url(1));
    assertEquals("blue", colour(3).value().utf8());
    assertTrue(colour(1).token().isAfter(before.token()));
  }

  @Test
  @Tag("soak")
  void shouldKeepAStagingCopyApartAndReportTheOldMachineOfAMovedNode() throws Exception {
    startAll();
    try (var store = connect(1)) {
      store.createBucket(BucketConfig.of("B")).put("colour", "blue");
    }
    assertEquals("blue", colour(3).value().utf8());
    servers.get(3).close();
    for (int copy : List.of(4, 5)) {
      assertEquals(
          0,
          new ProcessBuilder("cp", "-a", data(3).toString(), data(copy).toString())
              .start()
              .waitFor());
    }

    run("recover --data \"$COPY\"", 4);
    String[] options =
        documented("server --data \"$COPY\"", 4).stream().skip(3).toArray(String[]::new);
    servers.put(4, ServerProcess.startUnder(List.of(), data(4), 0, options));
    try (var staging = RemoteStore.connect(RemoteOptions.to(servers.get(4).url()).build())) {
      assertEquals("blue", staging.bucket("B").get("colour").orElseThrow().value().utf8());
      staging.bucket("B").put("colour", "staging");
    }
    assertEquals("blue", colour(1).value().utf8());

    String moved = host + ":" + ports.get(6).getPort();
    servers.put(
        5,
        ServerProcess.startUnder(
            withHostsFile(), data(5), 0, "--node", "n3", "--cluster", "n3=" + moved));
    awaitLog(5, "member list is now version 2");
    start(3);
    awaitLog(3, "pod3.test:" + ports.get(2).getPort() + ", to " + moved);
  }

  private int exitStatus(int node) throws Exception {
    try {
      start(node);
      return Objects.requireNonNull(servers.get(node)).awaitEnd(LONG);
    } catch (ServerProcess.DidNotStartException e) {
      return e.status();
    }
  }

  @Test
  void shouldRestoreAClusterUnderRunningClients() throws Exception {
    startAll();
    run("quota 256m", 1, "--url", url(2));
    run("quota default", 1, "--url", url(3));
    try (var store = connect(1);
        var locks = Locks.on(store)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      bucket.put("colour", "saved");
      var seen = new AtomicReference<>("");
      Watch watch =
          bucket.watch(WatchOptions.key("colour"), entry -> seen.set(entry.value().utf8()));
      var early = locks.mutex("early").acquire(LONG);
      run("backup", 1, "--url", url(2));
      var unsaved = locks.mutex("unsaved").acquire(LONG);
      long lostRevision = bucket.put("colour", "unsaved");
      Eventually.until(LONG, "the update", () -> "unsaved".equals(seen.get()));

      for (int node : NODES) {
        lose(node);
      }
      run("restore", 1);
      // The empty nodes go first, and must wait for the restored one.
      for (int node : List.of(3, 2, 1)) {
        start(node);
      }
      awaitHealthy();
      for (int node : NODES) {
        String log = Files.readString(folder.resolve("n" + node + ".err"));
        assertFalse(log.contains("cluster heal"), log);
      }

      try (var other = connect(3);
          var next = Locks.on(other);
          var granted = next.mutex("unsaved").acquire(LONG)) {
        assertFalse(unsaved.held() || early.held());
        assertTrue(granted.token().isAfter(unsaved.token()));
        assertTrue(next.mutex("early").tryAcquire().isPresent());
      }
      Eventually.until(LONG, "the watch to revert", () -> "saved".equals(seen.get()));
      assertTrue(once(() -> bucket.put("colour", "new")) > lostRevision);
      Eventually.until(LONG, "the next update", () -> "new".equals(seen.get()));
      watch.close();
    }
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(ints = {100, 10_000, 1_048_000})
  void shouldRestartAFullClusterWithItsDataAndStillGrantLocks(int valueBytes) throws Exception {
    startAll();
    try (var store = connect(1)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      bucket.put("colour", "blue");
      assertThrows(LimitExceededException.class, () -> fill(bucket, valueBytes));
    }
    awaitHealthy();
    killAll();
    startAll();
    for (int node : NODES) {
      assertEquals("blue", colour(node).value().utf8());
    }
    try (var store = connect(2);
        var locks = Locks.on(store)) {
      assertTrue(locks.mutex("new").acquire(LONG).held());
      assertTrue(store.bucket("B").delete("k0") > 0);
    }
  }

  private static void fill(Bucket bucket, int valueBytes) throws InterruptedException {
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    var pending = new ArrayDeque<CompletionStage<Long>>();
    for (int i = 0; i < (256 << 20) / valueBytes; i++) {
      pending.add(bucket.putAsync("k" + i, value));
      if (pending.size() > Math.min(500, (2 << 20) / valueBytes)) {
        Waiting.on(pending.remove());
      }
    }
  }

  @Tag("soak")
  @Test
  void shouldKeepALeaderThatPausesBriefly() throws Exception {
    startAll();
    try (var admin = admin()) {
      ClusterStatus before = Waiting.on(admin.status());
      ServerProcess leader =
          Objects.requireNonNull(servers.get(before.leader().orElseThrow().number()));
      for (int i = 0; i < 5; i++) {
        leader.pause();
        Eventually.pass(Duration.ofMillis(700));
        leader.resume();
        Eventually.pass(Duration.ofSeconds(1));
      }
      assertEquals(before.term(), Waiting.on(admin.status()).term());
    }
  }
}
