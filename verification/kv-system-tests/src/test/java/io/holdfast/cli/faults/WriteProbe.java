package io.holdfast.cli.faults;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A client at each node that writes every 50 ms. Measures the longest pause that any one sees. */
final class WriteProbe implements AutoCloseable {
  private final List<KeyValueStore> stores = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong longestNanos = new AtomicLong();

  static WriteProbe start(FaultCluster cluster) throws InterruptedException {
    var probe = new WriteProbe();
    try {
      for (int node = 1; node <= FaultCluster.NODES; node++) {
        probe.add("nats://" + cluster.net().advertised(node));
      }
      probe.keepWriting(probe.stores.get(0).bucket("probe"));
      return probe;
    } catch (InterruptedException | RuntimeException e) {
      probe.close();
      throw e;
    }
  }

  private void add(String url) throws InterruptedException {
    KeyValueStore store = RemoteStore.connect(RemoteOptions.to(url).build());
    stores.add(store);
    Bucket bucket = store.openOrCreateBucket(BucketConfig.of("probe"));
    var last = new AtomicLong(System.nanoTime());
    Runnable write =
        () -> {
          longestNanos.accumulateAndGet(System.nanoTime() - last.get(), Math::max);
          bucket.putAsync("key", Bytes.EMPTY).thenRun(() -> last.set(System.nanoTime()));
        };
    var _ = timer.scheduleWithFixedDelay(write, 0, 50, TimeUnit.MILLISECONDS);
  }

  /** A steady writer fills the queues in front of a blocked disk. It ends with the timer. */
  private void keepWriting(Bucket bucket) {
    bucket
        .putAsync("steady", Bytes.EMPTY)
        .whenComplete((revision, failure) -> {
          var _ =
              timer.schedule(
                  () -> keepWriting(bucket), failure == null ? 0 : 100, TimeUnit.MILLISECONDS);
        });
  }

  Duration longestPause() {
    return Duration.ofNanos(longestNanos.get());
  }

  @Override
  public void close() {
    timer.shutdownNow();
    stores.forEach(KeyValueStore::close);
  }
}
