package io.holdfast.junit.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A watch does not end silently. */
class EndedWatchTest {
  private static final Duration WHILE = Duration.ofMinutes(1);

  private final VirtualScheduler time = new VirtualScheduler(37);
  private final KeyValueStore store = InMemoryStore.open(time);

  @Test
  void shouldWarnWhenABucketWatchedByALambdaListenerIsDeleted() {
    watchWithLambda();
    try (var log = new LogText()) {
      get(store.deleteBucketAsync("orders"));
      time.advance(WHILE);

      assertEquals(1, log.lines("A watch has ended"), log.all());
      assertTrue(log.all().contains("'orders'"), log.all());
    }
  }

  @Test
  void shouldNotWarnWhenTheApplicationClosesTheStore() {
    watchWithLambda();
    try (var log = new LogText()) {
      store.close();
      time.advance(WHILE);

      assertEquals(0, log.lines("A watch has ended"), log.all());
    }
  }

  @Test
  void shouldWarnOnceWhenTheStoreClosesWhileALockIsObserved() {
    Locks.on(store, LocksOptions.on(time))
        .observe(
            "a",
            new HolderObserver() {
              @Override
              public void onHolder(LockStatus.Holder holder) {}

              @Override
              public void onFree() {}
            });
    time.advance(WHILE);
    try (var log = new LogText()) {
      store.close();
      time.advance(WHILE);

      assertEquals(1, log.lines("Cannot observe 'a'"), log.all());
    }
  }

  private void watchWithLambda() {
    get(store.createBucketAsync(BucketConfig.of("orders"))).watch(WatchOptions.all(), entry -> {});
    time.advance(WHILE);
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, WHILE);
  }
}
