package io.holdfast.cli.settings;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Measures how soon 100 services, each with a connection of its own, know of a change of their
 * configuration, from the call that makes it. One JVM plays them all, and is warm after a few of
 * its rounds. The modules have to be installed, as the README says.
 *
 * <pre>{@code ./holdfast server --memory --port 4333 &
 * export MAVEN_OPTS=-XX:TieredStopAtLevel=4
 * mvn -q -Pfast -pl kv-cli test-compile exec:java -Dexec.classpathScope=test \
 *   -Dexec.mainClass=io.holdfast.cli.settings.PropagationBench -Dexec.args=nats://127.0.0.1:4333
 * }</pre>
 */
final class PropagationBench {
  private static final int SERVICES = 100;
  private static final int ROUNDS = 12;
  private static final int CHANGES = 300;
  private static final long PAUSE_MILLIS = 10;
  private static final String KEY = "limits.parallel";

  private volatile Change current = new Change(0);

  /** A change that is under way. */
  private static final class Change {
    final int value;
    final long began = System.nanoTime();
    final CountDownLatch unaware = new CountDownLatch(SERVICES);

    Change(int value) {
      this.value = value;
    }
  }

  public static void main(String[] args) throws InterruptedException {
    var threads = ThreadScheduler.create("services");
    var writer = RemoteStore.connect(RemoteOptions.to(args[0]).build());
    var bucket = writer.createBucket(BucketConfig.of("bench-" + System.nanoTime()));
    bucket.put(KEY, "0");
    new PropagationBench().run(args[0], bucket, threads);
    writer.deleteBucket(bucket.name());
    System.exit(0);
  }

  private void run(String url, Bucket bucket, ThreadScheduler threads) throws InterruptedException {
    var times = new ConcurrentHistogram(3);
    for (int i = 0; i < SERVICES; i++) {
      var store = RemoteStore.connect(RemoteOptions.to(url).scheduler(threads).build());
      var view = ConfigView.on(store.bucket(bucket.name()), ConfigOptions.on(threads));
      view.ready(Duration.ofSeconds(10));
      view.value(KEY, 0).subscribe(value -> heard(value, times));
    }
    int value = 0;
    for (int round = 1; round <= ROUNDS; round++) {
      times.reset();
      for (int i = 0; i < CHANGES; i++) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        var change = new Change(++value);
        current = change;
        bucket.put(KEY, Integer.toString(value));
        if (!change.unaware.await(10, TimeUnit.SECONDS)) {
          throw new IllegalStateException(change.unaware.getCount() + " never heard of " + value);
        }
      }
      System.out.printf(
          "round %d: known after %.1f ms in the median, %.1f at p99%n",
          round, times.getValueAtPercentile(50) / 1000.0, times.getValueAtPercentile(99) / 1000.0);
    }
  }

  private void heard(int value, ConcurrentHistogram times) {
    var change = current;
    if (change.value == value && value > 0) {
      times.recordValue((System.nanoTime() - change.began) / 1000);
      change.unaware.countDown();
    }
  }
}
