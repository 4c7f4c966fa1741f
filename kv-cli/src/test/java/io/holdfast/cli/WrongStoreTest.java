package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what clients and commands report when their URLs lead to an unexpected store. */
@Tag("extended")
@Timeout(120)
class WrongStoreTest {
  private static final String CHANGED = "Following a restore";
  private static final String REVERTED = "holdfast recover";
  private static final Duration LONG = Duration.ofSeconds(40);

  @TempDir Path directory;
  private final List<HoldfastNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(HoldfastNode::halt);
  }

  @Test
  void shouldReportTwoStoresBehindOneListButNoSilentAddress() throws Exception {
    String one = start("one", free()).url().orElseThrow();
    String two = start("two", free()).url().orElseThrow();
    for (String command : List.of("status", "status --bucket B", "cluster status --check")) {
      String printed = CommandOutput.of(1, command + " --url " + one + "," + two);
      assertTrue(printed.contains(one + " serves") && printed.contains(two + " serves"), printed);
    }
    try (var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String urls = String.join(",", one, one, "nats://127.0.0.1:" + silent.getLocalPort());
      assertTrue(CommandOutput.of(0, "status --url " + urls).contains("no problems"));
    }
  }

  @Test
  void shouldTellARestartARollbackAndARecoveryApart() throws Exception {
    InetSocketAddress address = free();
    HoldfastNode server = start("data", address);
    try (var log = new LogText();
        var store = connect(server)) {
      write(store.createBucket(BucketConfig.of("B")), 5);
      store.deleteBucket("B");
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      write(bucket, 1);
      server.close();
      copy(directory.resolve("data"), directory.resolve("old"));
      copy(directory.resolve("data"), directory.resolve("recovered"));
      server = start("data", address);
      write(bucket, 10);
      assertEquals(0, log.lines(REVERTED));

      server.close();
      server = start("old", address);
      awaitRefusal(bucket, REVERTED);
      write(server.store().bucket("B"), 20);
      awaitRefusal(bucket, REVERTED);
      assertEquals(1, log.lines(REVERTED));
      assertEquals(0, log.lines(CHANGED));

      server.close();
      CommandOutput.of(0, "recover --yes --data " + directory.resolve("recovered"));
      start("recovered", address);
      write(bucket, 3);
      assertEquals(1, log.lines(REVERTED));
      assertEquals(1, log.lines(CHANGED));
    }
  }

  @Test
  void shouldRefuseTwoStoresOnlyInANewClient() throws Exception {
    HoldfastNode first = start("one", free());
    InetSocketAddress standby = free();
    String urls =
        first.url().orElseThrow() + ",nats://" + standby.getHostString() + ":" + standby.getPort();
    var options = RemoteOptions.to(urls).build();
    try (var running = RemoteStore.connect(options)) {
      start("two", standby);

      var refusal =
          assertThrows(InvalidArgumentException.class, () -> RemoteStore.connect(options));
      assertTrue(refusal.getMessage().contains("different stores"), refusal.getMessage());
      String backup = "backup " + directory.resolve("backup") + " --url " + urls;
      assertTrue(CommandOutput.of(2, backup).contains("different stores"));
      running.createBucket(BucketConfig.of("B"));
      assertEquals(1, first.store().buckets().size());
    }
  }

  @Test
  void shouldRefuseAnEmptyStoreUntilItsOwnReturns() throws Exception {
    InetSocketAddress address = free();
    HoldfastNode server = start("data", address);
    try (var store = connect(server)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      server.close();
      server = start("empty", address);
      awaitRefusal(bucket, "restart this client");

      server.close();
      start("data", address);

      write(bucket, 1);
    }
  }

  @Test
  void shouldRefuseAnOldCopyAfterOnlyReadingOrWatching() throws Exception {
    InetSocketAddress address = free();
    HoldfastNode server = start("data", address);
    write(server.store().createBucket(BucketConfig.of("B")), 1);
    server.close();
    copy(directory.resolve("data"), directory.resolve("old"));
    server = start("data", address);
    try (var reader = connect(server);
        var watcher = connect(server)) {
      Bucket read = reader.bucket("B");
      Bucket watched = watcher.bucket("B");
      var view = ConfigView.on(watched);
      view.ready(LONG);
      server.store().bucket("B").put("k", "new");
      Eventually.until(LONG, "the change", () -> view.get("k").equals(Optional.of("new")));
      assertEquals("new", read.get("k").orElseThrow().value().utf8());

      server.close();
      start("old", address);

      awaitRefusal(read, REVERTED);
      awaitRefusal(watched, REVERTED);
      assertEquals(Optional.of("new"), view.get("k"));
      view.close();
    }
  }

  private static KeyValueStore connect(HoldfastNode server) throws InterruptedException {
    return RemoteStore.connect(
        RemoteOptions.to(server.url().orElseThrow()).requestTimeout(Duration.ofSeconds(2)).build());
  }

  /** No read may succeed meanwhile. */
  private static void awaitRefusal(Bucket bucket, String text) throws Exception {
    Eventually.until(
        LONG,
        "an error that names " + text,
        () ->
            assertThrows(UnavailableException.class, () -> bucket.get("k"))
                .getMessage()
                .contains(text));
  }

  @Test
  void shouldReportNothingAboutANewServerInMemory() throws Exception {
    InetSocketAddress address = free();
    HoldfastNode server = start(HoldfastNode.builder().memory(), address);
    try (var log = new LogText();
        var store = RemoteStore.connect(RemoteOptions.to(server.url().orElseThrow()).build())) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      write(bucket, 5);
      server.close();
      start(HoldfastNode.builder().memory(), address).store().createBucket(BucketConfig.of("B"));
      write(bucket, 1);
      assertEquals(0, log.lines(REVERTED) + log.lines(CHANGED));
    }
  }

  private static void write(Bucket bucket, int times) throws Exception {
    for (int i = 0; i < times; i++) {
      Eventually.once(LONG, HoldfastException.class, () -> bucket.put("k", "v"));
    }
  }

  private static InetSocketAddress free() throws IOException {
    return OwnAddress.choose().free(1).get(0);
  }

  private HoldfastNode start(String name, InetSocketAddress address) {
    return start(HoldfastNode.builder().data(directory.resolve(name)), address);
  }

  private HoldfastNode start(HoldfastNode.Builder builder, InetSocketAddress address) {
    HoldfastNode node = builder.listen(address.getHostString(), address.getPort()).start();
    nodes.add(node);
    return node;
  }

  static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
