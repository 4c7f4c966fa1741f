package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The markers and request outcomes of a busy lock soon exceed the reserve of a small quota. */
@Tag("G47")
@Timeout(120)
class FullStoreLocksTest {
  private static final long QUOTA = 2 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path folder = Path.of("");

  @Test
  void shouldGrantManyLocksInSequenceWhenADurableStoreIsFull() throws Exception {
    try (var node = HoldfastNode.builder().data(folder).quota(QUOTA).start()) {
      fillAndLock(node.store());
    }
  }

  @Test
  void shouldGrantManyLocksInSequenceWhenAnInMemoryStoreIsFull() throws Exception {
    try (var node = HoldfastNode.builder().memory().quota(QUOTA).start()) {
      fillAndLock(node.store());
    }
  }

  @Test
  @Tag("extended")
  void shouldGrantManyLocksInSequenceWhenAClusterIsFull() throws Exception {
    List<InetSocketAddress> free = OwnAddress.choose().free(3);
    var peers = Map.of("n1", free.get(0), "n2", free.get(1), "n3", free.get(2));
    try (var first = start("n1", peers);
        var second = start("n2", peers);
        var third = start("n3", peers)) {
      for (HoldfastNode node : List.of(first, second, third)) {
        Eventually.until(
            TIMEOUT, "the upgrade", () -> ((LocalStore) node.store()).view().isReserveUpgraded());
      }
      fillAndLock(first.store());
    }
  }

  private HoldfastNode start(String name, Map<String, InetSocketAddress> peers) throws Exception {
    return HoldfastNode.builder()
        .data(folder.resolve(name))
        .node(name)
        .cluster(peers)
        .newCluster()
        .quota(QUOTA)
        .start();
  }

  private static void fillAndLock(KeyValueStore store) throws Exception {
    Bucket cache = store.createBucket(BucketConfig.of("cache"));
    for (int size : new int[] {50_000, 100}) {
      assertThrows(
          LimitExceededException.class,
          () -> {
            for (int i = 0; i < 1_000; i++) {
              cache.put(size + "." + i, "x".repeat(size));
            }
          });
    }
    try (var locks = Locks.on(store)) {
      FencingToken last = null;
      for (int i = 0; i < 600; i++) {
        try (var held = locks.mutex("order-" + i).acquire(TIMEOUT)) {
          assertTrue(last == null || held.token().isAfter(last));
          last = held.token();
        }
      }
    }
  }
}
