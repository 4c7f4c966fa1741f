package io.holdfast.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.support.ClusterProcesses;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.KeyValueWatcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three server processes that are one cluster, used by unmodified jnats clients. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class ClusterIT {
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir Path directory = Path.of("");
  private ClusterProcesses cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = ClusterProcesses.start(directory);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void shouldLoseNoAcknowledgedWriteWhenTheLeaderIsKilled() throws Exception {
    cluster.awaitReady();
    int leader = cluster.leader(1);
    killInTurn(List.of(leader), 1 + leader % 3);
  }

  @Test
  @Tag("extended")
  void shouldLoseNoAcknowledgedWriteWhenANodeIsKilled() throws Exception {
    cluster.awaitReady();
    killInTurn(ClusterProcesses.NODES, 3);
  }

  /** A watch on the node {@code watched} must be complete until that node is killed. */
  private void killInTurn(List<Integer> victims, int watched) throws Exception {
    var acknowledged = new TreeMap<String, Long>();
    Connection roaming = cluster.connect(1, 2, 3);
    Connection watcher = cluster.connect(watched);
    KeyValue kv = ClusterProcesses.bucket(roaming, 64);
    var heard = new LinkedBlockingQueue<Long>();
    watcher.keyValue("B").watchAll(new Revisions(heard), KeyValueWatchOption.INCLUDE_HISTORY);
    for (int victim : victims) {
      put(kv, acknowledged, 20);
      if (victim == watched) {
        assertOnceAndInOrder(heard, acknowledged);
      }
      cluster.server(victim).kill();
      put(kv, acknowledged, 20);
      check(cluster.connect(1 + victim % 3).keyValue("B"), acknowledged);
      cluster.restart(victim);
      cluster.awaitPage(victim, "/readyz", 200);
      check(cluster.connect(victim).keyValue("B"), acknowledged);
    }
    if (!victims.contains(watched)) {
      assertOnceAndInOrder(heard, acknowledged);
    }
  }

  /** Puts so many keys; what fails is put under another key, since it may yet take effect. */
  private static void put(KeyValue kv, Map<String, Long> acknowledged, int count)
      throws InterruptedException {
    int before = acknowledged.size();
    long end = System.nanoTime() + LONG.toNanos();
    for (int attempt = 0; acknowledged.size() < before + count; attempt++) {
      assertTrue(System.nanoTime() < end, "no writes for " + LONG);
      String key = "k" + before + "-" + attempt;
      try {
        acknowledged.put(key, kv.put(key, "v"));
      } catch (IOException | JetStreamApiException | IllegalStateException unavailable) {
        TimeUnit.MILLISECONDS.sleep(20); // between two attempts; bounded above
      }
    }
  }

  private static void check(KeyValue kv, Map<String, Long> acknowledged) throws Exception {
    for (var each : acknowledged.entrySet()) {
      KeyValueEntry found = kv.get(each.getKey());
      assertNotNull(found, () -> each.getKey() + " was acknowledged and is gone");
      assertEquals(each.getValue(), found.getRevision(), each.getKey());
    }
  }

  private static void assertOnceAndInOrder(
      BlockingQueue<Long> heard, Map<String, Long> acknowledged) throws InterruptedException {
    long last = acknowledged.values().stream().mapToLong(Long::longValue).max().orElse(0);
    for (long expected = 1; expected <= last; expected++) {
      assertEquals(expected, heard.poll(LONG.toSeconds(), TimeUnit.SECONDS));
    }
  }

  @Test
  @Tag("extended")
  void shouldBeUnreadyAndRejectRequestsWithoutAQuorum() throws Exception {
    cluster.awaitPage(1, "/readyz", 200);
    Connection client = cluster.connect(1);
    put(ClusterProcesses.bucket(client, 1), new TreeMap<>(), 1);
    cluster.server(2).kill();
    cluster.server(3).kill();

    cluster.awaitPage(1, "/readyz", 503);

    var refused = new ArrayList<String>();
    try {
      client.keyValue("B").put("k", "w");
    } catch (IOException | JetStreamApiException e) {
      refused.add("written: " + e.getMessage());
    }
    try {
      client.keyValue("B").get("k");
    } catch (IOException | JetStreamApiException e) {
      refused.add("read: " + e.getMessage());
    }
    assertEquals(2, refused.size(), refused.toString());
  }

  private record Revisions(BlockingQueue<Long> heard) implements KeyValueWatcher {
    @Override
    public void watch(KeyValueEntry entry) {
      heard.add(entry.getRevision());
    }

    @Override
    public void endOfData() {}
  }
}
