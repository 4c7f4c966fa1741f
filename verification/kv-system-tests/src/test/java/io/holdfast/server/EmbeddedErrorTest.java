package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.OneErrorScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** An error strikes at each point of an embedded store's work in turn. */
class EmbeddedErrorTest {
  @Test
  void shouldKeepWatchingAndExpiringOrElseStop() throws InterruptedException {
    int survived = 0;
    for (int step = 0; ; step++) {
      var time = new VirtualScheduler(1);
      var scheduler = new OneErrorScheduler(time);
      Bucket bucket = InMemoryStore.open(scheduler).createBucket(BucketConfig.of("b"));
      var seen = new AtomicLong();
      var _ = bucket.watch(WatchOptions.all(), entry -> seen.set(entry.revision()));
      scheduler.failAfter(step);
      var first = bucket.putAsync("a", Bytes.EMPTY).toCompletableFuture();
      time.advance(Duration.ofMillis(200));
      if (!scheduler.disarm()) {
        break;
      }
      time.advance(Duration.ofSeconds(10));
      var brief =
          bucket
              .putAsync("brief", Bytes.EMPTY, WriteOptions.DEFAULT.ttl(Duration.ofSeconds(5)))
              .toCompletableFuture();
      time.advance(Duration.ofSeconds(1));

      assertTrue(first.isDone() && brief.isDone(), "hung at " + step);
      if (brief.isCompletedExceptionally()) {
        assertThrows(StoreClosedException.class, () -> Waiting.on(brief));
        continue;
      }
      assertEquals(brief.join(), seen.get(), "the watch stopped at " + step);
      time.advance(Duration.ofSeconds(10));
      assertEquals(Optional.empty(), bucket.get("brief"), "expiry stopped at " + step);
      survived++;
    }
    assertTrue(survived > 3, "only " + survived + " stores survived");
  }
}
