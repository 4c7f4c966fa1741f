package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.store.DurableStore;
import io.holdfast.raft.internal.write.BatchLimits;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated writes under a backlog give the same result as applying each client's in order. */
@Tag("G51")
@Timeout(120)
@Tag("extended")
class WriteOrderTest {
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final BucketConfig BUCKET =
      BucketConfig.builder("B").limitMarkerTtl(Duration.ofHours(1)).build();

  /** So small that most writes queue behind several batches, and many are refused. */
  private static final BatchLimits TIGHT =
      new BatchLimits(16, 64 << 10, 1, 200, 8 << 20, 64, 1 << 20);

  @TempDir Path folder = Path.of("");
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  static LongStream seeds() {
    int count = Seeds.count(TestDepth.of(1, 20));
    return Seeds.range(count);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldApplyEachClientsWritesInOrderWhileManyAreRefused(long seed) throws Exception {
    LocalStore store =
        open(
            DurableStore.open(
                DurableStoreOptions.at(folder).disk(slowDisk()).batches(TIGHT).build()));
    var options = ServerOptions.builder().port(0).build();
    var extension = new ExtensionService(store, ForkJoinPool.commonPool(), options.maxPayload());
    String url =
        "nats://127.0.0.1:" + open(NatsServer.start(options, store, extension)).address().getPort();
    store.createBucket(BUCKET);

    check(seed, List.of(store, connect(url), connect(url), connect(url)), round -> {});
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldApplyEachClientsWritesInOrderWhenTheLeaderCrashes(long seed) throws Exception {
    var members = new TreeMap<String, InetSocketAddress>();
    OwnAddress.choose().free(3).forEach(address -> members.put("n" + members.size(), address));
    var nodes = new TreeMap<String, HoldfastNode>();
    for (String name : members.keySet()) {
      var node = HoldfastNode.builder().data(folder.resolve(name)).node(name).listen(0);
      nodes.put(name, open(node.cluster(members).newCluster().start()));
    }
    HoldfastNode first = nodes.firstEntry().getValue();
    Eventually.once(
        PATIENCE, HoldfastException.class, () -> first.store().openOrCreateBucket(BUCKET));
    var clients = new ArrayList<KeyValueStore>();
    for (HoldfastNode node : nodes.values()) {
      // A client with one URL can fail over only to the addresses that its node has named.
      Eventually.until(PATIENCE, "the addresses of all nodes", () -> advertisedBy(node) == 3);
      clients.add(connect(node.url().orElseThrow()));
    }
    String leader =
        Eventually.within(PATIENCE, first.cluster().orElseThrow().status())
            .leader()
            .orElseThrow()
            .name();

    check(
        seed,
        clients,
        round -> {
          if (round == 200) {
            nodes.get(leader).halt();
          }
        });
  }

  private void check(long seed, List<KeyValueStore> stores, IntConsumer beforeRound)
      throws Exception {
    Bucket model = open(MemoryStore.open()).createBucket(BUCKET);
    var random = new Random(seed);
    var clients = new ArrayList<GeneratedWrites>();
    for (KeyValueStore store : stores) {
      clients.add(new GeneratedWrites("c" + clients.size(), store.bucket("B"), model, random));
    }
    // Writes also wait for a watch that is still looking up where it starts.
    open(
        stores
            .get(1)
            .bucket("B")
            .watch(WatchOptions.key("none").from(new WatchOptions.Start.Updates()), entry -> {}));

    for (int round = 0; round < 400; round++) {
      beforeRound.accept(round);
      clients.forEach(GeneratedWrites::sendNext);
    }

    int applied = 0;
    for (GeneratedWrites client : clients) {
      applied += client.replayInOrder();
      assertEquals(List.of(), client.differences().stream().limit(5).toList(), "seed " + seed);
    }
    assertTrue(applied >= 100, "only " + applied + " writes were applied");
  }

  private static int advertisedBy(HoldfastNode node) throws IOException, InterruptedException {
    Connection connection =
        Nats.connect(
            Options.builder().server(node.url().orElseThrow()).connectionTimeout(PATIENCE).build());
    try {
      return connection.getServerInfo().getConnectURLs().size();
    } finally {
      connection.close();
    }
  }

  private KeyValueStore connect(String url) throws InterruptedException {
    return open(RemoteStore.connect(RemoteOptions.to(url).requestTimeout(PATIENCE).build()));
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  private static Disk slowDisk() {
    return new ForwardingDisk(Disk.real()) {
      @Override
      protected DiskFile around(Path path, DiskFile file) {
        return new ForwardingFile(file) {
          @Override
          public void sync() throws IOException {
            Eventually.pass(Duration.ofMillis(3));
            super.sync();
          }
        };
      }
    };
  }
}
