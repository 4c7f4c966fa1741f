package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.ForwardingBucket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a running view while its store is restored from an older copy. */
class RestoredBucketTest {
  private static final Duration TRAVEL = Duration.ofSeconds(1);

  private final ConfigWorld world = new ConfigWorld();
  private final Bucket older =
      world.get(
          InMemoryStore.open(world.time).createBucketAsync(BucketConfig.of(ConfigWorld.BUCKET)));
  private final SlowAnswers listings = SlowAnswers.toListings(replaceable(), TRAVEL, world.time);

  private Bucket there = world.bucket;
  private Runnable resync = () -> {};

  private Bucket replaceable() {
    return new ForwardingBucket(() -> there) {
      @Override
      public Watch watch(WatchOptions options, WatchListener listener) {
        resync = () -> resync(options, listener);
        return super.watch(options, listener);
      }
    };
  }

  private void resync(WatchOptions options, WatchListener listener) {
    listener.onResync(new CompactedException(ConfigWorld.BUCKET, 1));
    there.watch(options.from(Start.LATEST), listener);
  }

  private ConfigView viewOfWhatIsLost() {
    world.put("a", "1");
    world.put("a", "2");
    world.put("a", "lost");
    writeOlder("old");
    return world.ready(ConfigView.on(listings, world.options()));
  }

  private void writeOlder(String value) {
    world.get(older.putAsync("a", Bytes.utf8(value), WriteOptions.DEFAULT));
  }

  @Test
  void shouldLoadTheRestoredValuesWhenTheWatchReportsLostHistory() {
    var view = viewOfWhatIsLost();
    // No watch reports this expiry, so the next check lists.
    world.get(
        world.bucket.putAsync("b", Bytes.EMPTY, WriteOptions.DEFAULT.ttl(Duration.ofSeconds(5))));
    int asked = listings.given();
    assertTrue(world.time.runUntil(() -> listings.given() > asked, Duration.ofMinutes(1)));

    // The read that was just started still returns the lost data.
    there = older;
    resync.run();
    world.time.advance(TRAVEL.multipliedBy(4));

    assertEquals(Optional.of("old"), view.get("a"));
    writeOlder("new");
    world.time.advance(TRAVEL.multipliedBy(4));
    assertEquals(Optional.of("new"), view.get("a"));
  }

  @Test
  void shouldEventuallyLoadTheRestoredValuesWithoutAWatchEvent() {
    var view = viewOfWhatIsLost();

    there = older;
    world.time.advance(Duration.ofSeconds(30));
    assertEquals(Optional.of("lost"), view.get("a"), "it may be a replica that lags");
    world.time.advance(Duration.ofMinutes(2));

    assertEquals(Optional.of("old"), view.get("a"));
    writeOlder("new");
    world.time.advance(TRAVEL.multipliedBy(4));
    assertEquals(Optional.of("new"), view.get("a"));
  }
}
