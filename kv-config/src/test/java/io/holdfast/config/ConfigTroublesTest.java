package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.simulation.FaultPlan;
import io.holdfast.testkit.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests problems that users of other configuration services have reported. */
class ConfigTroublesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  @Tag("extended")
  void shouldKeepNotifyingAfterDaysOnABadNetwork() {
    // Reported for another library: notifications stop after a day.
    // https://github.com/alibaba/nacos/issues/13482
    var world = SimulatedWorld.of(8);
    // Without latency, clients would retry forever while virtual time stands still.
    world.faults(FaultPlan.HARSH.withoutLosses());
    var settings = new SettingsWriter(world);
    var client = world.client("service");
    int hours = Boolean.getBoolean("holdfast.soak") ? 7 * 24 : 26;
    List<Integer> heard = new ArrayList<>();
    try (var view =
        ConfigView.connecting(
            client::store, SettingsWriter.BUCKET, ConfigOptions.on(client.scheduler()))) {
      view.value("hour", 0).onChange((before, after) -> heard.add(after));

      for (int hour = 1; hour <= hours; hour++) {
        client.disconnect();
        world.time().advance(Duration.ofMinutes(2));
        client.reconnect();
        if (hour % 24 == 0) {
          world.server().restart(Duration.ofMinutes(5));
          world.time().advance(Duration.ofMinutes(6));
        }
        settings.write("hour", Integer.toString(hour));
        world.time().advance(Duration.ofMinutes(50));
      }

      assertEquals(IntStream.rangeClosed(1, hours).boxed().toList(), heard);
    }
  }

  @Test
  void shouldNotifyAllWaitersEvenIfOneBlocks() throws Exception {
    var opened = new CompletableFuture<KeyValueStore>();
    var goOn = new CompletableFuture<Void>();
    try (var threads = ThreadScheduler.create("config-troubles");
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
    try (var threads = ThreadScheduler.create("config-troubles");
        var store = InMemoryStore.open(threads);
        var view =
            ConfigView.on(
                store.createBucket(BucketConfig.of("settings")), ConfigOptions.on(threads))) {
      view.ready(TIMEOUT);
      var stuck = new CompletableFuture<Integer>();
      var slow = view.value("slow", 0);
      slow.onChange(
          (before, after) -> {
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
