package io.holdfast.spring.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SettingsTest {
  @Test
  void shouldFollowAViewToTheValuesAndOrderOfAFullRead() throws InterruptedException {
    var time = new VirtualScheduler(1);
    var random = new Random(1);
    try (var store = InMemoryStore.open(time)) {
      Bucket bucket = store.createBucket(BucketConfig.of("settings"));
      try (var view = ConfigView.on(bucket, ConfigOptions.on(time))) {
        Settings settings = Settings.NONE;
        for (int step = 0; step < 300; step++) {
          change(bucket, random, (random.nextBoolean() ? "${x}" : "v") + step);
          time.advance(Duration.ofMillis(1));
          settings = settings.next(view.snapshot());

          ConfigSnapshot read = ConfigWriter.on(bucket).snapshot();
          List<Map.Entry<String, String>> expected =
              read.orderedKeys().stream()
                  .map(key -> Map.entry(key, read.get(key).orElseThrow()))
                  .toList();
          assertEquals(expected, List.copyOf(settings.entrySet()), "step " + step);
          assertEquals(
              read.keys().stream().filter(key -> read.get(key).orElse("").contains("${")).toList(),
              List.copyOf(settings.withPlaceholders().keySet()));
        }
      }
    }
  }

  private static void change(Bucket bucket, Random random, String value)
      throws InterruptedException {
    String section = "s" + random.nextInt(3) + ".k";
    var keys = new ArrayList<>(IntStream.range(0, 8).mapToObj(i -> section + i).toList());
    Collections.shuffle(keys, random);
    String key = keys.get(0);
    var edit = ConfigWriter.on(bucket).edit();
    switch (random.nextInt(6)) {
      case 0 -> bucket.put(key, value);
      case 1 -> bucket.delete(key);
      case 2 -> edit.put(key, value).commit();
      case 3 -> edit.delete(key).commit();
      case 4 -> edit.order(keys).commit();
      default -> edit.put(key, value).order(keys).commit();
    }
  }
}
