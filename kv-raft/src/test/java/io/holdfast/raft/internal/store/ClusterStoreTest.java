package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static io.holdfast.raft.internal.store.TestCluster.putOrFind;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.listener.StorageView;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.write.BatchLimits;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three durable stores in this JVM that are one cluster, each with its own files, over TCP. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class ClusterStoreTest {
  @TempDir Path folder = Path.of("");
  private TestCluster nodes;

  @BeforeEach
  void start() throws Exception {
    nodes = new TestCluster(folder, 3).begin(options -> options);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  /** Keeps the view that a store gives its listener when it is opened. */
  private static final class Seen implements StorageListener {
    private final AtomicReference<StorageView> view = new AtomicReference<>();

    @Override
    public void opened(StorageView opened) {
      view.set(opened);
    }

    long firstIndex() {
      return Objects.requireNonNull(view.get()).firstIndex();
    }
  }

  private KeyValueStore store(int number) {
    return nodes.store(number);
  }

  @Test
  @Tag("G1")
  void shouldReadTheLatestWriteOnEveryNodeWhicheverNodeWroteIt() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.builder("B").history(3).build()));
    long revision = 0;
    for (int round = 0; round < 10; round++) {
      for (int writer = 1; writer <= 3; writer++) {
        revision = store(writer).bucket("B").put("k", "by " + writer + " in " + round);
        for (int reader = 1; reader <= 3; reader++) {
          Entry read = store(reader).bucket("B").get("k").orElseThrow();
          assertEquals(revision, read.revision(), "stale at node " + reader);
          assertEquals("by " + writer + " in " + round, read.value().utf8());
        }
      }
    }
    assertEquals(30, revision);
  }

  /** What was forwarded is answered after it is applied here, so that even a local read sees it. */
  @Test
  void shouldReturnANodesForwardedWriteInItsNextLocalRead() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.of("B")));
    for (int i = 0; i < 50; i++) {
      for (int node = 1; node <= 3; node++) {
        Bucket bucket = store(node).bucket("B");
        long revision = bucket.put("k" + node, "v" + i);
        assertEquals(revision, bucket.get("k" + node, Consistency.LOCAL).orElseThrow().revision());
      }
    }
  }

  @Test
  @Tag("G20")
  void shouldDeliverEachEntryOnceAndInOrderOnEveryNode() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.builder("B").history(64).build()));
    var heard = new ArrayList<BlockingQueue<Long>>();
    for (int node = 1; node <= 3; node++) {
      var revisions = new LinkedBlockingQueue<Long>();
      heard.add(revisions);
      once(() -> store(1).bucket("B").status());
      store(node).bucket("B").watch(WatchOptions.all(), entry -> revisions.add(entry.revision()));
    }
    for (int i = 0; i < 60; i++) {
      store(1 + i % 3).bucket("B").put("k", "v" + i);
    }
    for (BlockingQueue<Long> revisions : heard) {
      for (long expected = 1; expected <= 60; expected++) {
        assertEquals(expected, revisions.poll(LONG.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void shouldLoseNothingAcknowledgedWhenNodesStopOneAfterAnother() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.of("B")));
    int acknowledged = 0;
    for (int stopped = 1; stopped <= 3; stopped++) {
      store(stopped).close();
      var left = new ArrayList<>(List.of(1, 2, 3));
      left.remove(Integer.valueOf(stopped));
      for (int i = 0; i < 20; i++) {
        String key = "k" + acknowledged;
        KeyValueStore at = store(left.get(i % 2));
        putOrFind(once(() -> at.bucket("B")), key, "v");
        acknowledged++;
      }
      nodes.open(stopped, options -> options);
      int all = acknowledged;
      KeyValueStore back = store(stopped);
      assertEquals(all, once(() -> back.bucket("B").keys()).items().size(), "at node " + stopped);
    }
  }

  /** The entries that it missed are no longer in any log. */
  @Test
  @Tag("G18")
  void shouldCatchUpALaggingNodeWithASnapshot() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.of("B")));
    store(1).bucket("B").put("before", "v");
    var seen = new TreeMap<Integer, Seen>();
    stop();
    for (int number = 1; number <= 2; number++) {
      var view = new Seen();
      seen.put(number, view);
      nodes.open(number, options -> options.listener(view).snapshotEvery(1 << 30, 40));
    }
    Bucket written = once(() -> store(1).bucket("B"));
    for (int i = 0; i < 300; i++) {
      String key = "k" + i;
      putOrFind(written, key, "v");
    }
    for (Seen each : seen.values()) {
      // A snapshot is taken during the writes, and the log is then compacted.
      Eventually.until(LONG, "a log that is cut", () -> each.firstIndex() >= 100);
    }

    var view = new Seen();
    nodes.open(3, options -> options.listener(view));

    KeyValueStore back = store(3);
    assertEquals(301, once(() -> back.bucket("B").keys()).items().size());
    assertTrue(view.firstIndex() > 1, "it was not a snapshot that brought it here");
    long revision = once(() -> back.bucket("B").put("after", "v"));
    assertEquals(302, revision);
    store(3).close();
    nodes.open(3, options -> options);
    KeyValueStore again = store(3);
    assertEquals(302, once(() -> again.bucket("B").keys()).items().size());
  }

  @Test
  @Tag("G1")
  void shouldRejectWritesAndLinearizableReadsWithoutAQuorum() throws Exception {
    // Reported for another library: both sides of a partition grant locks.
    // https://github.com/hazelcast/hazelcast/issues/17260
    once(() -> store(1).createBucket(BucketConfig.of("B")));
    Bucket alone = store(1).bucket("B");
    alone.put("k", "v");
    store(2).close();
    store(3).close();
    long end = System.nanoTime() + LONG.toNanos();
    // If this node is the leader, waits until it notices that it has no followers.
    HoldfastException refused = assertThrows(HoldfastException.class, () -> alone.put("k", "w"));
    while (!(refused instanceof UnavailableException) && System.nanoTime() < end) {
      refused = assertThrows(HoldfastException.class, () -> alone.put("k", "w"));
    }
    assertEquals(UnavailableException.class, refused.getClass());
    assertTrue(String.valueOf(refused.getMessage()).contains("try again"), refused.getMessage());
    assertThrows(UnavailableException.class, () -> alone.get("k"));
    assertEquals("v", alone.get("k", Consistency.LOCAL).orElseThrow().value().utf8());
  }

  @Test
  void shouldRejectAnInvalidMemberList() throws IOException {
    var one = new InetSocketAddress(InetAddress.getLoopbackAddress(), 7001);
    var two = new InetSocketAddress(InetAddress.getLoopbackAddress(), 7002);
    refused("use one of those names", Map.of("n1", one));
    refused("have the same peer address", Map.of("n3", one, "n2", one));
    refused("port 0", Map.of("n3", new InetSocketAddress(one.getAddress(), 0), "n2", two));
    var wrong =
        assertThrows(
            InvalidArgumentException.class, () -> ClusterOptions.of("a b", Map.of("a b", one)));
    assertTrue(String.valueOf(wrong.getMessage()).contains("node name 'a b'"), wrong.getMessage());
    var reordering =
        DurableStoreOptions.at(folder.resolve("x"))
            .cluster(ClusterOptions.of("n1", Map.of("n1", one)))
            .batches(new BatchLimits(8, 1 << 20, 2, 8, 1 << 20, 0, 0));
    var order = assertThrows(InvalidArgumentException.class, reordering::build);
    assertTrue(
        String.valueOf(order.getMessage()).contains("must be 1 in a cluster"), order.getMessage());
    var large =
        DurableStoreOptions.at(folder.resolve("x"))
            .cluster(ClusterOptions.of("n1", Map.of("n1", one)))
            .maxCommandBytes(64 << 20);
    var size = assertThrows(InvalidArgumentException.class, large::build);
    assertTrue(String.valueOf(size.getMessage()).contains("must not exceed"), size.getMessage());
  }

  private static void refused(String words, Map<String, InetSocketAddress> nodes) {
    var wrong = assertThrows(InvalidArgumentException.class, () -> ClusterOptions.of("n3", nodes));
    assertTrue(String.valueOf(wrong.getMessage()).contains(words), wrong.getMessage());
  }

  /** It could vote twice, and has lost what it acknowledged. */
  @Test
  @Tag("G13")
  void shouldRejectAReturningNodeThatLostItsDirectory() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.of("B")));
    store(3).close();

    var refused =
        assertThrows(
            InvalidArgumentException.class,
            () ->
                DurableStore.open(
                    DurableStoreOptions.at(folder.resolve("empty"))
                        .cluster(ClusterOptions.of("n3", nodes.addresses()))
                        .build()));

    assertTrue(
        String.valueOf(refused.getMessage()).contains("could vote twice"), refused.getMessage());
    assertFalse(Files.exists(folder.resolve("empty")));
  }

  @Test
  void shouldRefuseTheDirectoryOfAnotherCluster() throws Exception {
    once(() -> store(1).createBucket(BucketConfig.of("B")));
    store(1).close();
    var others = new TreeMap<>(nodes.addresses());
    others.replaceAll((name, at) -> new InetSocketAddress(at.getAddress(), at.getPort() + 1));

    var refused =
        assertThrows(
            HoldfastException.class,
            () ->
                DurableStore.open(
                    DurableStoreOptions.at(folder.resolve("n1"))
                        .cluster(ClusterOptions.of("n1", others).begin())
                        .build()));

    assertTrue(String.valueOf(refused.getMessage()).contains("cluster"), refused.getMessage());
  }
}
