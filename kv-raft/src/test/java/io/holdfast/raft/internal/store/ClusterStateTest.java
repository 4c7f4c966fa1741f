package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WriteOptions;
import io.holdfast.raft.internal.listener.StorageListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The states of a running cluster are compared. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G7")
@Tag("extended")
class ClusterStateTest {
  @TempDir Path folder = Path.of("");

  /** Covers all parts of the state: values, TTLs, history and markers. No node stops. */
  @Test
  void shouldReportEqualStatesInAHealthyCluster() throws Exception {
    var stopped = new CopyOnWriteArrayList<Throwable>();
    var compared = new CopyOnWriteArrayList<Boolean>();
    var listener =
        new StorageListener() {
          @Override
          public void statesCompared(long index, boolean equal) {
            compared.add(equal);
          }
        };
    try (var nodes =
        new TestCluster(folder, 3)
            .begin(options -> options.onFatal(stopped::add).listener(listener))) {
      once(() -> nodes.store(1).createBucket(BucketConfig.builder("B").history(3).build()));
      Bucket bucket = once(() -> nodes.store(2).bucket("B"));
      var lives = WriteOptions.DEFAULT.ttl(Duration.ofSeconds(2));
      long end = System.nanoTime() + LONG.toNanos();
      for (int i = 0; compared.isEmpty() && System.nanoTime() < end; i++) {
        String key = "k" + i % 50;
        int value = i;
        once(() -> bucket.put(key, Bytes.utf8("v" + value), lives));
        if (i % 7 == 0) {
          once(() -> bucket.delete(key));
        }
      }
      assertEquals(List.of(true), compared.subList(0, 1));
      assertEquals(List.of(), stopped);
    }
  }
}
