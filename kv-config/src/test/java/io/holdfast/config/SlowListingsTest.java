package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.simulation.support.ForwardingBucket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a view on a store whose watches never catch up and whose listings arrive a second late. */
class SlowListingsTest {
  private static final Duration SLOW = Duration.ofSeconds(1);

  private final ConfigWorld world = new ConfigWorld();
  private final SlowAnswers listings =
      SlowAnswers.toListings(restless(world.bucket), SLOW, world.time);
  private final ConfigView view =
      world.ready(ConfigView.on(listings, world.options().checkInterval(Duration.ofDays(1))));

  private static Bucket restless(Bucket bucket) {
    return new ForwardingBucket(bucket) {
      @Override
      public Watch watch(WatchOptions options, WatchListener listener) {
        return super.watch(options, restless(listener));
      }
    };
  }

  private static WatchListener restless(WatchListener listener) {
    return new WatchListener() {
      @Override
      public void onEntry(Entry entry) {
        listener.onEntry(entry);
      }

      @Override
      public void onSynced(long revision) {
        listener.onSynced(revision);
      }
    };
  }

  @Test
  void shouldRereadKeysThatChangedDuringAListing() {
    world.time.advance(SLOW.multipliedBy(5));
    world.put("a", "1");

    world.put("a", "2");
    world.time.advance(SLOW.multipliedBy(5));

    assertEquals(Optional.of("2"), view.get("a"));
  }

  @Test
  void shouldCoalesceABurstOfChangesIntoTwoReloads() {
    world.time.advance(SLOW.multipliedBy(5));
    int before = listings.given();

    for (int i = 1; i <= 100; i++) {
      world.put("a", Integer.toString(i));
    }
    world.time.advance(SLOW.multipliedBy(5));

    assertEquals(Optional.of("100"), view.get("a"));
    assertEquals(
        2, listings.given() - before, "one for the first change, one for all that came meanwhile");
  }

  @Test
  void shouldMakeProgressDuringContinuousChanges() {
    world.time.advance(SLOW.multipliedBy(5));
    int shown = 0;

    for (int i = 1; i <= 1000; i++) {
      long before = view.revision();
      world.put("a", Integer.toString(i));
      shown += view.revision() > before ? 1 : 0;
    }

    // Ten seconds, of which a read takes one and leaves one.
    assertEquals(5, shown, 1, "times that the view moved on");
  }
}
