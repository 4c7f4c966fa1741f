package io.holdfast.locks.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FencedBucketTest {
  private static final FencingToken OLD = new FencingToken(1, 900);
  private static final FencingToken NEW = new FencingToken(2, 10);

  private final VirtualScheduler time = new VirtualScheduler(1);
  private final Bucket bucket =
      get(InMemoryStore.open(time).createBucketAsync(BucketConfig.of("accounts")));
  private final FencedBucket fenced = new FencedBucket(bucket);

  @Test
  void shouldRejectAStaleTokenAfterALaterHolderHasWritten() {
    get(fenced.putAsync("a", OLD, Bytes.utf8("old")));
    get(fenced.putAsync("a", NEW, Bytes.utf8("new")));

    var failure =
        assertThrows(
            CompletionException.class, () -> get(fenced.putAsync("a", OLD, Bytes.utf8("late"))));

    var stale = assertInstanceOf(StaleTokenException.class, failure.getCause());
    assertEquals(
        List.of("accounts/a", OLD, NEW), List.of(stale.resource(), stale.token(), stale.newest()));
    assertEquals("new", value("a"));
  }

  @Test
  void shouldEnforceFencingOnAKeyFirstWrittenWithoutAToken() {
    get(bucket.putAsync("a", Bytes.utf8("1"), WriteOptions.DEFAULT));
    get(fenced.updateAsync("a", NEW, FencedBucketTest::plusOne));

    assertThrows(
        CompletionException.class,
        () -> get(fenced.updateAsync("a", OLD, FencedBucketTest::plusOne)));
    assertEquals("2", value("a"));
  }

  /** An earlier holder's last write, which nothing could refuse yet, is not lost. */
  @Test
  void shouldRetryAnUpdateAfterAConcurrentWrite() {
    var calls = new AtomicInteger();

    for (String key : List.of("missing", "there")) {
      if (key.equals("there")) {
        get(bucket.putAsync(key, Bytes.utf8("3"), WriteOptions.DEFAULT));
      }
      calls.set(0);
      get(
          fenced.updateAsync(
              key,
              NEW,
              found -> {
                if (calls.getAndIncrement() == 0) {
                  bucket.putAsync(key, Bytes.utf8("40"), WriteOptions.DEFAULT);
                }
                return plusOne(found);
              }));

      assertEquals("41", value(key), key);
      assertEquals(2, calls.get(), key);
    }
  }

  @Test
  void shouldFailAnUpdateAfterRepeatedConflicts() {
    var calls = new AtomicInteger();

    assertThrows(
        CompletionException.class,
        () ->
            get(
                fenced.updateAsync(
                    "a",
                    NEW,
                    found -> {
                      calls.incrementAndGet();
                      bucket.putAsync("a", Bytes.utf8("40"), WriteOptions.DEFAULT);
                      return Bytes.EMPTY;
                    })));

    assertEquals(16, calls.get());
  }

  private static Bytes plusOne(Optional<Entry> found) {
    long old = found.map(entry -> Long.parseLong(entry.value().utf8())).orElse(0L);
    return Bytes.utf8(Long.toString(old + 1));
  }

  private String value(String key) {
    return get(bucket.getAsync(key)).orElseThrow().value().utf8();
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(1));
  }
}
