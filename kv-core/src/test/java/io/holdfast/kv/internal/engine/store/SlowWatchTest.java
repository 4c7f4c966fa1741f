package io.holdfast.kv.internal.engine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.store.InMemoryStore;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests watches whose listeners block. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G24")
class SlowWatchTest {
  private static final int WATCHES = 100;
  private static final int KEYS = 4;
  private static final int WRITES = 16_000;
  private static final int VALUE_BYTES = 16 * 1024;

  /** The test writes eight times this much, and the bucket retains almost none of it. */
  private static final long MAX_BYTES = 32L << 20;

  /**
   * A slow watch is a position in the retained entries, not a queue. Its cost does not grow with
   * the writes, and it delays neither writers nor other watches. When its listener resumes, it
   * receives the newest entry of every key.
   */
  @Test
  void shouldUseBoundedMemoryWhileAListenerBlocks() throws Exception {
    var goOn = new CountDownLatch(1);
    var stuck = new AtomicInteger();
    var caughtUp = new CountDownLatch(WATCHES);
    var watches = new ArrayList<Watch>();
    try (var store = InMemoryStore.open()) {
      Bucket bucket = store.createBucket(BucketConfig.of("b"));
      var quickAt = new AtomicLong();
      watches.add(bucket.watch(WatchOptions.all(), entry -> quickAt.set(entry.revision())));
      for (int i = 0; i < WATCHES; i++) {
        watches.add(bucket.watch(WatchOptions.all(), new Stuck(goOn, stuck, caughtUp)));
      }
      bucket.put("k0", Bytes.wrap(new byte[VALUE_BYTES]));
      until("every listener is held up", () -> stuck.get() == WATCHES);
      long before = heap();

      for (int i = 2; i <= WRITES; i++) {
        bucket.put("k" + i % KEYS, Bytes.wrap(new byte[VALUE_BYTES]));
      }

      until("the quick watch at the end", () -> quickAt.get() == WRITES);
      long taken = heap() - before;
      for (int look = 0; look < 20 && taken > MAX_BYTES; look++) {
        taken = heap() - before;
      }
      assertTrue(taken <= MAX_BYTES, taken + " bytes are held, expected " + MAX_BYTES);
      assertEquals(WATCHES, stuck.get(), "held up once, and not told anything since");
      goOn.countDown();
      assertTrue(caughtUp.await(60, TimeUnit.SECONDS), "still behind: " + caughtUp.getCount());
    } finally {
      goOn.countDown();
      watches.forEach(Watch::close);
    }
  }

  /** Blocks at its first entry, and counts down at the last one. */
  private record Stuck(CountDownLatch goOn, AtomicInteger stuck, CountDownLatch caughtUp)
      implements WatchListener {
    @Override
    public void onEntry(Entry entry) {
      if (entry.revision() == 1) {
        stuck.incrementAndGet();
        try {
          goOn.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      if (entry.revision() == WRITES) {
        caughtUp.countDown();
      }
    }
  }

  private static void until(String what, BooleanSupplier holds) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!holds.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, what);
      TimeUnit.MILLISECONDS.sleep(1); // polling interval; the loop is bounded
    }
  }

  private static long heap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
