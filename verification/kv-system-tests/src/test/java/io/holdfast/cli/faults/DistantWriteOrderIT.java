package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each client's pipelined writes keep their order when a leader with overlapping batches ends. */
@Tag("G51")
@Tag("extended")
@Timeout(900)
class DistantWriteOrderIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int MAX_PENDING = 16;

  private static final int ROUNDS =
      Integer.getInteger("holdfast.distant.rounds", TestDepth.of(1, 4));

  @TempDir Path directory = Path.of("");
  private final ScheduledExecutorService arrivals = Executors.newSingleThreadScheduledExecutor();
  private final List<Client> clients = new CopyOnWriteArrayList<>();

  private record Client(KeyValueStore store, Bucket bucket, List<CompletableFuture<Long>> writes) {
    void call() {
      if (writes.size() < MAX_PENDING || writes.get(writes.size() - MAX_PENDING).isDone()) {
        writes.add(bucket.putAsync("key", Bytes.EMPTY).toCompletableFuture());
        var _ = bucket.getAsync("key");
      }
    }
  }

  @AfterEach
  void close() {
    arrivals.shutdownNow();
    clients.forEach(client -> client.store().close());
  }

  @Test
  void shouldApplyEachWriteOnceAndInOrder() throws Exception {
    try (var cluster = FaultCluster.start(directory, Overlaps.JVM_OPTION)) {
      cluster.net().distance(20);
      var _ =
          arrivals.scheduleWithFixedDelay(
              () -> clients.forEach(Client::call), 0, 10, TimeUnit.MILLISECONDS);

      for (int round = 0; round < ROUNDS; round++) {
        awaitOverlapAt(cluster, 1);
        awaitOverlapAt(cluster, 2);
        Fault.Injected isolation = LinkFaults.isolate(cluster.net(), 2, true);
        cluster.transferTo(3);
        isolation.heal();
      }

      arrivals.shutdown();
      assertTrue(arrivals.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      for (Client client : clients) {
        // Each client has its own bucket, so a lost, repeated or late write shifts the revisions.
        long expected = 0;
        for (CompletableFuture<Long> write : client.writes()) {
          assertEquals(++expected, Eventually.within(PATIENCE, write));
        }
        assertEquals(expected, client.bucket().get("key").orElseThrow().revision());
      }
    }
  }

  private void connect(String url) throws InterruptedException {
    KeyValueStore store =
        RemoteStore.connect(RemoteOptions.to(url).requestTimeout(PATIENCE).build());
    Bucket bucket = store.openOrCreateBucket(BucketConfig.of("B" + clients.size()));
    clients.add(new Client(store, bucket, new ArrayList<>()));
  }

  private void awaitOverlapAt(FaultCluster cluster, int leader) throws Exception {
    cluster.transferTo(leader);
    // A new client, because earlier ones may have left this node.
    connect(cluster.url(leader));
    Overlaps before = Overlaps.loggedIn(directory);
    Eventually.until(
        PATIENCE, "overlapping batches", () -> Overlaps.loggedIn(directory).exceed(before));
  }
}
