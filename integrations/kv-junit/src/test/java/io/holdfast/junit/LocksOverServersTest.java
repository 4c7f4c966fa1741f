package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MutexHandle;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests locks while their server fails. */
@HoldfastTest
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("extended")
class LocksOverServersTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  /** Outlasts many elections, and is renewed every two seconds. */
  private static final Duration TTL = Duration.ofSeconds(20);

  @Test
  void shouldKeepAThousandLocksAcrossALeaderFailover(HoldfastCluster cluster) throws Exception {
    // Reported for another library: locks are lost when one of three nodes fails.
    // https://github.com/hashicorp/consul/issues/1290
    KeyValueStore store = cluster.store();
    try (var locks = Locks.on(store, options -> options.leaseTtl(TTL))) {
      List<CompletableFuture<MutexHandle>> held =
          IntStream.range(0, 1000)
              .mapToObj(i -> locks.mutex("lock" + i).acquireAsync(LONG))
              .toList();
      held.forEach(each -> Eventually.within(LONG, each));

      cluster.stopLeader();
      cluster.leader();
      long before = renewed(store);
      Eventually.until(LONG, "a renewal by the next leader", () -> renewed(store) > before);

      assertTrue(held.stream().allMatch(each -> each.join().held()));
      assertEquals(1000, locks.names().size());
    }
  }

  /** The time of the last renewal. */
  private static long renewed(KeyValueStore store) throws Exception {
    return Eventually.once(
        LONG,
        UnavailableException.class,
        () ->
            store.bucket("locks").entries("lease.*").items().stream()
                .mapToLong(Entry::renewedEpochNanos)
                .max()
                .orElseThrow());
  }

  @Test
  void shouldReportALossAndReacquireAfterTheServerLosesAllData() throws Exception {
    // Reported for another library: a client hangs after the servers lose its lock.
    // https://github.com/hazelcast/hazelcast/issues/17436
    var first = HoldfastNode.builder().memory().listen(0).start();
    int port = first.address().orElseThrow().getPort();
    try (var store =
            RemoteStore.connect(
                RemoteOptions.to(first.url().orElseThrow()).requestTimeout(LONG).build());
        var locks = Locks.on(store, options -> options.leaseTtl(Duration.ofSeconds(2)))) {
      MutexHandle held = locks.mutex("a").acquire(LONG);
      first.close();

      try (var second = HoldfastNode.builder().memory().listen(port).start()) {
        Eventually.within(LONG, held.lost());
        MutexHandle again = locks.mutex("a").acquire(LONG);

        assertTrue(again.token().isAfter(held.token()));
        assertEquals(1, second.store().bucket("locks").keys("lock.>").items().size());
      }
    }
  }
}
