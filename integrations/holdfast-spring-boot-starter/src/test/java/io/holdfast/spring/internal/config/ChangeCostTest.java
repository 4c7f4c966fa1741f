package io.holdfast.spring.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.spring.internal.store.HoldfastProperties;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Counts allocated bytes, which unlike time do not depend on the machine's load. */
@Tag("extended")
class ChangeCostTest {
  private static final int CHANGES = 20;

  @ConfigurationProperties("shop")
  record Shop(Integer limit, String queue) {}

  @EnableConfigurationProperties(Shop.class)
  static class Service {}

  @Test
  void shouldApplyAChangeWithoutReadingTheOtherSettings() throws InterruptedException {
    long few = bytesPerChange(100);
    long many = bytesPerChange(10_000);

    assertTrue(many < 2 * few, few + " and " + many + " bytes");
  }

  private static long bytesPerChange(int settings) throws InterruptedException {
    var time = new VirtualScheduler(1);
    try (var store = InMemoryStore.open(time);
        var context = new AnnotationConfigApplicationContext()) {
      Bucket bucket = store.createBucket(BucketConfig.of("shop"));
      for (int i = 0; i < settings; i++) {
        bucket.put("g" + i / 10 + ".k" + i % 10, "v");
      }
      bucket.put("shop.limit", "0");
      bucket.put("shop.queue", "${shop.limit}");
      try (var view = ConfigView.on(bucket, ConfigOptions.on(time))) {
        time.advance(Duration.ofMillis(1));
        CheckedImport gate = load(view, context);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = 0;
        for (int i = 1; i <= 2 * CHANGES; i++) {
          before = i == CHANGES ? threads.getCurrentThreadAllocatedBytes() : before;
          bucket.put("shop.limit", String.valueOf(i));
          time.advance(Duration.ofMillis(1));
          gate.update();
          assertEquals(i, context.getEnvironment().getProperty("shop.queue", Integer.class));
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / CHANGES;
      }
    }
  }

  private static CheckedImport load(ConfigView view, AnnotationConfigApplicationContext context) {
    var imported = new BucketImport("shop", false);
    var environment = context.getEnvironment();
    environment.getPropertySources().addLast(imported);
    ConfigurationPropertySources.attach(environment);
    imported.apply(Settings.from(view.snapshot()), environment.getPropertySources());
    context.register(Service.class);
    context.refresh();
    var settings =
        Binder.get(environment)
            .bindOrCreate("holdfast.config", HoldfastProperties.ConfigSettings.class);
    var gate =
        new CheckedImport(
            imported, view, new SettingsCheck(context), new LogLevels(context), context, settings);
    gate.load(imported.values(environment));
    return gate;
  }
}
