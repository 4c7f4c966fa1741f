package io.holdfast.samples;

import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Resizes a thread pool from a live setting, and shows that an invalid value is ignored. */
public final class ConfigSample {
  private ConfigSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws InterruptedException {
    var pool = new ThreadPoolExecutor(1, 64, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(100));
    try (var server = SampleServer.from(args);
        var store = server.connect()) {
      var settings = SampleServer.emptyBucket(store, BucketConfig.of("sample-settings"));
      try (var config = ConfigView.on(settings)) {
        run(settings, config, pool);
      }
    } finally {
      pool.shutdown();
    }
  }

  static void run(Bucket settings, ConfigView config, ThreadPoolExecutor pool)
      throws InterruptedException {
    ConfigValue<Integer> limit = follow(config, pool);
    // This listener runs after the pool's, so the pool is resized when take() returns.
    var sizes = new LinkedBlockingQueue<Integer>();
    limit.subscribe(sizes::add);
    sizes.take();
    System.out.println("nothing is set: the default gives " + pool.getCorePoolSize() + " threads");

    settings.put("limits.parallel", "16");
    sizes.take();
    System.out.println("limits.parallel is 16: " + pool.getCorePoolSize() + " threads");

    // Key listeners are notified after all bound values have been updated.
    var changes = new LinkedBlockingQueue<String>();
    config.onChange("limits.parallel", diff -> changes.add(diff.toString()));
    settings.put("limits.parallel", "many");
    changes.take();
    System.out.println("refused: " + limit.rejection().orElseThrow().reason());
    System.out.println("the last good value stays: " + pool.getCorePoolSize() + " threads");

    settings.delete("limits.parallel");
    sizes.take();
    System.out.println("the key is deleted: " + pool.getCorePoolSize() + " threads again");
  }

  static ConfigValue<Integer> follow(ConfigView config, ThreadPoolExecutor pool) {
    ConfigValue<Integer> limit = config.value("limits.parallel", 8);
    limit.subscribe(pool::setCorePoolSize);
    return limit;
  }
}
