package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a callback which blocks its thread delays no other. */
class BlockingCallbackTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void shouldNotifyAllWaitersEvenIfOneBlocks() throws Exception {
    var opened = new CompletableFuture<KeyValueStore>();
    var goOn = new CompletableFuture<Void>();
    try (var threads = ThreadScheduler.create("blocking-callback");
        var store = InMemoryStore.open(threads);
        var view = ConfigView.connecting(opened::join, "settings", ConfigOptions.on(threads))) {
      store.createBucket(BucketConfig.of("settings"));
      var longest = Duration.ofHours(1);
      var before = view.readyAsync(longest).thenRun(goOn::join);
      var ready = view.readyAsync(longest).toCompletableFuture();
      var after = view.readyAsync(longest).thenRun(goOn::join);

      opened.complete(store);

      assertEquals(ConfigView.State.CURRENT, Eventually.within(TIMEOUT, ready));
      goOn.complete(null);
      Eventually.within(TIMEOUT, before.toCompletableFuture());
      Eventually.within(TIMEOUT, after.toCompletableFuture());
    } finally {
      goOn.complete(null);
    }
  }

  @Test
  void shouldKeepUpdatingAndNotifyingWhileAListenerBlocks() throws Exception {
    // Reported for another library: a blocking listener stalls all others.
    // https://github.com/alibaba/nacos/issues/10033
    var goOn = new CompletableFuture<Void>();
    try (var threads = ThreadScheduler.create("blocking-callback");
        var store = InMemoryStore.open(threads);
        var view =
            ConfigView.on(
                store.createBucket(BucketConfig.of("settings")), ConfigOptions.on(threads))) {
      view.ready(TIMEOUT);
      var stuck = new CompletableFuture<Integer>();
      var slow = view.value("slow", 0);
      slow.onChange((before, after) -> {
        stuck.complete(after);
        goOn.join();
      });
      var told = new CompletableFuture<Integer>();
      view.value("quick", 0).onChange((before, after) -> told.complete(after));

      var bucket = store.bucket("settings");
      bucket.put("slow", "1");
      assertEquals(1, Eventually.within(TIMEOUT, stuck));
      bucket.put("slow", "2");
      bucket.put("quick", "3");

      assertEquals(3, Eventually.within(TIMEOUT, told));
      assertEquals(2, slow.get());
    } finally {
      goOn.complete(null);
    }
  }
}
