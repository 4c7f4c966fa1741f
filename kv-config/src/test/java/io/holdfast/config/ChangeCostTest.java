package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/** Counts allocated bytes, which unlike time do not depend on the machine's load. */
class ChangeCostTest {
  private static final int CHANGES = 50;

  @Test
  void shouldApplyAChangeWithoutCopyingTheOtherSettings() throws InterruptedException {
    long few = bytesPerChange(200);
    long many = bytesPerChange(20_000);

    assertTrue(many < 2 * few, few + " and " + many + " bytes");
  }

  @Test
  void shouldCommitAnEditWithoutReadingTheOtherSettings() {
    long few = bytesPerEdit(200);
    long many = bytesPerEdit(20_000);

    assertTrue(many < 2 * few, few + " and " + many + " bytes");
  }

  private static long bytesPerEdit(int settings) {
    var world = new ConfigWorld();
    for (int i = 0; i < settings; i++) {
      world.put("tenant." + i + ".limit", "v");
    }
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < CHANGES; i++) {
      world.get(ConfigWriter.on(world.bucket).edit().put("tenant.7.limit", i).commitAsync());
    }
    return (threads.getCurrentThreadAllocatedBytes() - before) / CHANGES;
  }

  private static long bytesPerChange(int settings) throws InterruptedException {
    var time = new VirtualScheduler(1);
    try (var store = InMemoryStore.open(time)) {
      Bucket bucket = store.createBucket(BucketConfig.of("settings"));
      for (int i = 0; i < settings; i++) {
        bucket.put("g" + i / 10 + ".k" + i % 10, "v");
      }
      try (var view = ConfigView.on(bucket, ConfigOptions.on(time))) {
        var changed = new ArrayList<ConfigDiff>();
        view.onChange("g7.>", changed::add);
        time.advance(Duration.ofMillis(1));
        changed.clear();
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CHANGES; i++) {
          bucket.put("g7.k1", "v" + i);
          time.advance(Duration.ofMillis(1));
        }
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertEquals(CHANGES, changed.size());
        return bytes / CHANGES;
      }
    }
  }
}
