package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.simulation.support.FaultProxy.Replies;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Failover on real sockets. {@code FailoverSimulationTest} covers its timing. */
@Timeout(60)
@Tag("extended")
class ReconnectTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final RemoteFixture served = new RemoteFixture();
  private final FaultProxy one = new FaultProxy(served.port());
  private final FaultProxy other = new FaultProxy(served.port());

  @AfterEach
  void close() {
    one.close();
    other.close();
    served.close();
  }

  private static KeyValueStore connect(String... urls) throws InterruptedException {
    return RemoteStore.connect(RemoteOptions.to(urls).requestTimeout(TIMEOUT).build());
  }

  @Test
  void shouldReplaceASilentConnectionToTheOnlyServer() throws InterruptedException {
    try (KeyValueStore store = connect(one.url())) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      one.stallRequests();

      assertEquals(1, bucket.put("k", "v"));
      assertEquals(2, one.connections());
    }
  }

  @Test
  void shouldFailOverFromANodeThatIsPartitionedFromTheCluster() throws InterruptedException {
    try (var first = new PartitionedNode(served.local());
        var second = new PartitionedNode(served.local());
        KeyValueStore store = connect(first.url(), second.url())) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      (first.writes() > 0 ? first : second).cutOff();

      assertEquals(1, bucket.put("k", "v"));
    }
  }

  @Test
  void shouldFailOverFromAHungServerToAnotherConfiguredServer() throws InterruptedException {
    other.partition();
    try (KeyValueStore store = connect(one.url(), other.url())) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      other.heal();
      one.replies(Replies.LOSE);

      assertEquals(1, bucket.put("k", "v"));
      assertEquals(1, other.connections());
    }
  }

  @Test
  void shouldNotSendAFailedWriteAfterReconnecting() throws Exception {
    var options = RemoteOptions.to(one.url()).requestTimeout(Duration.ofSeconds(2)).build();
    try (KeyValueStore store = RemoteStore.connect(options)) {
      Bucket bucket = store.createBucket(BucketConfig.builder("B").history(10).build());
      one.refuseConnections();
      one.stallRequests();
      // These fill the socket, so that the next write stays in the client's queue.
      for (int i = 0; i < 4; i++) {
        var _ = bucket.putAsync("large", Bytes.wrap(new byte[900_000]));
      }
      assertThrows(IndeterminateException.class, () -> bucket.put("k", "old"));
      one.cut();
      served.local().bucket("B").put("k", "new");

      one.heal();
      Eventually.until(TIMEOUT, "the client did not reconnect", () -> one.connections() > 1);
      bucket.put("after", "v");

      assertEquals(1, bucket.history("k").items().size());
    }
  }

  @Test
  void shouldLogNoErrorWhenClosedWhileAWatchStarts() throws Exception {
    served.local().createBucket(BucketConfig.of("B"));
    try (var log = new LogText()) {
      for (int i = 0; i < 100; i++) {
        try (KeyValueStore store = connect(one.url())) {
          var _ = store.bucket("B").watch(WatchOptions.all(), entry -> {});
        }
      }

      assertFalse(log.all().contains("ERROR"), log::all);
    }
  }
}
