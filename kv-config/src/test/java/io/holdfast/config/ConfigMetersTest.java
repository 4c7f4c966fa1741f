package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ConfigMetersTest {
  private final VirtualScheduler time = new VirtualScheduler(9);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final Bucket bucket = get(store.createBucketAsync(BucketConfig.of("settings")));
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ConfigView view = ConfigView.on(bucket, ConfigOptions.on(time).meters(registry));
  private final ConfigValue<Long> limit = view.value("limit", Codec.integer(), 1L);

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(1));
  }

  private long put(String value) {
    long revision = get(bucket.putAsync("limit", Bytes.utf8(value), WriteOptions.DEFAULT));
    time.advance(Duration.ofMillis(10));
    return revision;
  }

  @Test
  void shouldReportTheStateAndKeyCountBeforeAndAfterLoading() {
    assertEquals(1, gauge("holdfast.config.stale"));
    assertEquals(0, gauge("holdfast.config.revision"));
    assertEquals(0, gauge("holdfast.config.keys"));
    assertEquals(0, counter("holdfast.config.changes"));
    assertEquals(0, counter("holdfast.config.rejections"));

    get(view.readyAsync(Duration.ofSeconds(30)));
    long revision = put("7");

    assertEquals(0, gauge("holdfast.config.stale"));
    assertEquals((double) revision, gauge("holdfast.config.revision"));
    assertEquals(1, gauge("holdfast.config.keys"));
  }

  @Test
  void shouldCountChangesAndRefusals() {
    get(view.readyAsync(Duration.ofSeconds(30)));

    put("7");
    put("7");
    put("many");
    put("8");

    assertEquals(8, limit.get());
    assertEquals(2, counter("holdfast.config.changes"));
    assertEquals(1, counter("holdfast.config.rejections"));
  }

  @Test
  void shouldSetTheStaleGaugeWhenTheBucketIsDeleted() {
    get(view.readyAsync(Duration.ofSeconds(30)));

    get(store.deleteBucketAsync("settings"));
    time.advance(Duration.ofSeconds(1));

    assertEquals(1, gauge("holdfast.config.stale"));
  }

  @Test
  void shouldRemoveItsGaugesOnClose() {
    view.close();

    assertNull(registry.find("holdfast.config.revision").gauge());
    assertNull(registry.find("holdfast.config.stale").gauge());
  }

  private double gauge(String name) {
    return registry.get(name).tag("bucket", "settings").gauge().value();
  }

  private double counter(String name) {
    return registry.get(name).tag("bucket", "settings").counter().count();
  }
}
