package io.holdfast.samples;

import io.holdfast.config.Audience;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Rollout;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;

/** Stages a setting for one of two instances, then promotes it to both. */
public final class RolloutSample {
  private static final String BUCKET = "sample-rollout";

  private RolloutSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws InterruptedException {
    try (var server = SampleServer.from(args);
        var store = server.connect()) {
      SampleServer.emptyBucket(store, BucketConfig.of(BUCKET));
      run(store);
    }
  }

  static void run(KeyValueStore store) throws InterruptedException {
    Bucket settings = store.bucket(BUCKET);
    try (var first = instance(store, "web-1", "canary");
        var second = instance(store, "web-2", "stable")) {
      var changes = new LinkedBlockingQueue<String>();
      first.onChange("limits.>", diff -> changes.add("web-1"));
      second.onChange("limits.>", diff -> changes.add("web-2"));

      var rollout = Rollout.on(settings);
      rollout.stage(
          ConfigWriter.on(settings).edit().put("limits.parallel", 16),
          Audience.percent(100).labels(Map.of("ring", "canary")).maxRejections(0));
      System.out.println("staged: seen by " + changes.take() + " only");

      rollout.promote();
      System.out.println("promoted: seen by " + changes.take() + ", too");
    }
  }

  private static ConfigView instance(KeyValueStore store, String name, String ring)
      throws InterruptedException {
    var config =
        ConfigView.on(store, BUCKET, options -> options.instance(name, Map.of("ring", ring)));
    config.ready(Duration.ofSeconds(10));
    return config;
  }
}
