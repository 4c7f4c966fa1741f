package io.holdfast.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WriteOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ClusterProcesses;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster of three processes while one is paused. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("G34")
@Tag("extended")
class PausedNodeIT {
  // Reported for another library: reads return values that are hours old.
  // https://github.com/nats-io/nats-server/issues/4710

  private static final Duration LONG = Duration.ofSeconds(30);

  /** Longer than a round on a quiet machine, and short enough to reveal a small clock jump. */
  private static final Duration TTL = Duration.ofSeconds(15);

  /** Longer than the test's timeout, so that a slow round also checks something. */
  private static final Duration LONG_TTL = Duration.ofSeconds(200);

  @TempDir Path directory = Path.of("");
  private ClusterProcesses cluster;
  private final List<KeyValueStore> stores = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    cluster = ClusterProcesses.start(directory);
  }

  @AfterEach
  void stop() throws Exception {
    for (KeyValueStore each : stores) {
      each.close();
    }
    cluster.close();
  }

  /** A client of a single node, which retries for the whole test. */
  private KeyValueStore client(int node) throws InterruptedException {
    var store =
        RemoteStore.connect(
            RemoteOptions.to(cluster.server(node).url()).requestTimeout(LONG).build());
    stores.add(store);
    return store;
  }

  /**
   * Pauses each node in turn, which includes the leader. A read and a write reach the paused node,
   * so it handles them before it learns of the new leader.
   */
  @Test
  void shouldServeNoStaleDataAndExpireNothingEarlyWhenANodeResumes() throws Exception {
    once(() -> client(1).createBucket(BucketConfig.builder("B").history(8).build()));
    var buckets = new TreeMap<Integer, Bucket>();
    for (int node = 1; node <= 3; node++) {
      int at = node;
      KeyValueStore store = client(at);
      buckets.put(at, once(() -> store.bucket("B")));
    }
    for (int paused = 1; paused <= 3; paused++) {
      Bucket there = Objects.requireNonNull(buckets.get(paused));
      Bucket elsewhere = Objects.requireNonNull(buckets.get(1 + paused % 3));
      String key = "k" + paused;
      String lease = "lease" + paused;
      long old = once(() -> there.put(key, "old"));
      there.put("long-" + lease, Bytes.utf8("held"), WriteOptions.DEFAULT.ttl(LONG_TTL));
      long granted = System.nanoTime();
      there.put(lease, Bytes.utf8("held"), WriteOptions.DEFAULT.ttl(TTL));

      cluster.server(paused).pause();
      CompletableFuture<Optional<Entry>> read;
      CompletableFuture<Long> write;
      try {
        long written = once(() -> elsewhere.update(key, Bytes.utf8("new"), old));
        assertTrue(written > old);
        read = there.getAsync(key).toCompletableFuture();
        write =
            there
                .updateAsync(key, Bytes.utf8("late"), old, WriteOptions.DEFAULT)
                .toCompletableFuture();
      } finally {
        cluster.server(paused).resume();
      }

      assertEquals("new", read.get(60, TimeUnit.SECONDS).orElseThrow().value().utf8());
      assertFalse(succeeds(write), "written under what the node knew before the pause");
      for (Bucket each : buckets.values()) {
        assertEquals("new", once(() -> each.get(key)).orElseThrow().value().utf8());
        boolean held = once(() -> each.get(lease)).isPresent();
        long after = System.nanoTime() - granted;
        assertTrue(held || after >= TTL.toNanos(), "ended after " + Duration.ofNanos(after));
        assertTrue(once(() -> each.get("long-" + lease)).isPresent(), "the long lease ended early");
      }
    }
  }

  private static boolean succeeds(CompletableFuture<Long> write) throws Exception {
    try {
      write.get(60, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException refused) {
      assertTrue(refused.getCause() instanceof HoldfastException, () -> "" + refused);
      return false;
    }
  }

  /** Retries {@code step} until the cluster serves. */
  private static <T> T once(Eventually.Step<T> step) throws Exception {
    return Eventually.once(LONG, HoldfastException.class, step);
  }
}
