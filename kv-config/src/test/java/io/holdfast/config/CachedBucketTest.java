package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests which reads the cache answers from memory. */
class CachedBucketTest {
  private final VirtualScheduler time = new VirtualScheduler(6);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final Bucket bucket = get(store.createBucketAsync(BucketConfig.of("b")));
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final SlowAnswers reads = SlowAnswers.toGets(bucket, Duration.ofMillis(20), time);
  private final CachedBucket cached =
      CachedBucket.of(
          reads, CacheOptions.on(time).longestAge(Duration.ofMinutes(1)).meters(meters));

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(1));
  }

  private void settle() {
    time.advance(Duration.ofMillis(10));
  }

  private long put(String value) {
    return get(bucket.putAsync("k", Bytes.utf8(value), WriteOptions.DEFAULT));
  }

  private Optional<String> read() {
    return get(cached.getAsync("k")).map(CachedBucketTest::text);
  }

  private static String text(Entry entry) {
    return entry.value().utf8();
  }

  /** Returns the number of cache hits. */
  private double hits() {
    return meters.get("cache.gets").tag("result", "hit").functionCounter().count();
  }

  @Test
  void shouldServeFromMemoryUntilAChangeArrives() {
    put("1");
    settle();

    assertEquals(Optional.of("1"), read());
    assertEquals(Optional.of("1"), read());
    assertEquals(1, hits());

    put("2");
    settle();
    assertEquals(Optional.of("2"), read());
    get(bucket.deleteAsync("k"));
    settle();
    assertEquals(Optional.empty(), read());
    assertEquals(Optional.empty(), read(), "that it is not there is remembered, too");
    assertEquals(2, hits());
  }

  @Test
  void shouldCountEachReadOnce() throws Exception {
    try (var live = InMemoryStore.open();
        var scheduler = ThreadScheduler.create("cache");
        var cache =
            CachedBucket.of(
                live.createBucket(BucketConfig.of("live")),
                CacheOptions.on(scheduler).meters(meters))) {
      var hits = meters.get("cache.gets").tags("cache", "live", "result", "hit").functionCounter();
      var misses =
          meters.get("cache.gets").tags("cache", "live", "result", "miss").functionCounter();
      // Reads bypass the cache until its watch has started.
      Eventually.until(
          Duration.ofSeconds(20), "a hit", () -> cache.get("warm").isEmpty() && hits.count() > 0);
      double before = hits.count() + misses.count();

      cache.get("a");
      cache.get("a");
      cache.get("b", 1);

      assertEquals(3, hits.count() + misses.count() - before);
    }
  }

  /** The key changes while the reply is in flight. */
  @Test
  void shouldNotCacheAValueThatChangedWhileBeingRead() {
    put("1");
    settle();
    var early = cached.getAsync("k");
    put("2");
    settle();
    assertEquals(Optional.of("1"), get(early).map(CachedBucketTest::text), "an old answer");

    assertEquals(Optional.of("2"), read());
  }

  @Test
  void shouldReadTheCallersOwnWrites() {
    settle();
    read();
    long revision = put("mine");

    assertEquals(
        Optional.of("mine"), get(cached.getAsync("k", revision)).map(CachedBucketTest::text));
  }

  @Test
  void shouldExpireEntriesAfterTheConfiguredTime() {
    get(bucket.putAsync("k", Bytes.utf8("1"), WriteOptions.DEFAULT.ttl(Duration.ofSeconds(2))));
    settle();
    assertEquals(Optional.of("1"), read());

    // The expiry leaves no marker.
    time.advance(Duration.ofSeconds(61));

    assertEquals(Optional.empty(), read());
  }

  @Test
  void shouldReadFromTheBucketWhileTheWatchIsDown() {
    put("1");
    settle();
    read();
    get(store.deleteBucketAsync("b"));
    settle();

    var gone = assertThrows(CompletionException.class, this::read);
    assertTrue(gone.getCause() instanceof NotFoundException, gone.toString());

    Bucket anew = get(store.createBucketAsync(BucketConfig.of("b")));
    get(anew.putAsync("k", Bytes.utf8("anew"), WriteOptions.DEFAULT));
    time.advance(Duration.ofSeconds(3));
    assertEquals(Optional.of("anew"), read());
    double before = hits();
    assertEquals(Optional.of("anew"), read());
    assertEquals(before + 1, hits());
  }

  @Test
  void shouldReadFromTheBucketAfterClose() {
    put("1");
    settle();
    read();

    cached.close();
    put("2");

    assertEquals(Optional.of("2"), read());
  }
}
