package io.holdfast.junit.stop;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers of {@code whileHeldAsync} time out and cancel at random moments. */
@Tag("extended")
class AbandonedSectionsTest {
  private static final int CALLS = Integer.getInteger("holdfast.sections", 10_000);
  private static final int IN_FLIGHT = 32;
  private static final Duration BOUND = Duration.ofMinutes(1);

  @Test
  void shouldLeaveNoLockHeldInAnEmbeddedStore() throws Exception {
    try (var store = InMemoryStore.open()) {
      run(store);
    }
  }

  @Test
  void shouldLeaveNoLockHeldInARemoteStore() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var store = RemoteStore.connect(RemoteOptions.to(node.url().orElseThrow()).build())) {
      run(store);
    }
  }

  private static void run(KeyValueStore store) throws Exception {
    var random = new SplittableRandom(37);
    var slots = new Semaphore(IN_FLIGHT);
    var started = new AtomicInteger();
    var finished = new AtomicInteger();
    try (var first = Locks.on(store);
        var second = Locks.on(store)) {
      for (int i = 0; i < CALLS; i++) {
        slots.acquire();
        Executor worker = after(random.nextInt(1_000));
        var result =
            section(
                random.nextBoolean() ? first : second,
                random,
                held -> {
                  started.incrementAndGet();
                  return CompletableFuture.runAsync(() -> {}, worker);
                });
        // From 0.1 ms to 0.2 s, so that calls end at every stage on slow and fast machines.
        int micros = 100 << random.nextInt(12);
        if (random.nextBoolean()) {
          var _ = result.orTimeout(micros, MICROSECONDS);
        } else {
          after(micros).execute(() -> result.cancel(true));
        }
        var _ =
            result.whenComplete((value, error) -> {
              finished.addAndGet(error == null ? 1 : 0);
              slots.release();
            });
      }
      slots.acquire(IN_FLIGHT);

      var bucket = Waiting.on(store.bucketAsync(Locks.BUCKET));
      Eventually.until(
          BOUND,
          "no hold or ticket remains",
          () ->
              Waiting.on(bucket.entriesAsync(">")).items().stream()
                  .noneMatch(entry -> entry.owner().isPresent()));
      String counts = CALLS + " calls, " + started + " started, " + finished + " finished";
      System.err.println(counts);
      assertTrue(
          0 < finished.get() && finished.get() < started.get() && started.get() < CALLS, counts);
    }
  }

  private static CompletableFuture<Void> section(
      Locks locks, SplittableRandom random, Function<Hold, CompletableFuture<Void>> task) {
    String name = "n" + random.nextInt(8);
    Duration timeout = Duration.ofMillis(1 + random.nextInt(100));
    return switch (random.nextInt(4)) {
      case 0 -> locks.mutex(name).whileHeldAsync(timeout, task);
      case 1 -> locks.semaphore(name, 2).whileHeldAsync(timeout, task);
      case 2 -> locks.readWriteLock(name).readLock().whileHeldAsync(timeout, task);
      default -> locks.readWriteLock(name).writeLock().whileHeldAsync(timeout, task);
    };
  }

  private static Executor after(int micros) {
    return CompletableFuture.delayedExecutor(micros, MICROSECONDS, Runnable::run);
  }
}
