package io.holdfast.samples;

import io.holdfast.config.CacheOptions;
import io.holdfast.config.CachedBucket;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.time.ThreadScheduler;

/** Caches frequently read prices from a bucket that is too large to keep in memory. */
public final class CacheSample {
  private CacheSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws InterruptedException {
    try (var server = SampleServer.from(args);
        var store = server.connect();
        var threads = ThreadScheduler.create("sample-cache")) {
      Bucket prices = SampleServer.emptyBucket(store, BucketConfig.of("sample-prices"));
      System.out.println("the price is " + run(prices, threads));
    }
  }

  static String run(Bucket prices, ThreadScheduler threads) throws InterruptedException {
    try (var cached = CachedBucket.of(prices, CacheOptions.on(threads).maxKeys(50_000))) {
      cached.get("sku-1"); // Reads from the server and caches the miss.
      long revision = prices.put("sku-1", "12.50");
      return cached.get("sku-1", revision).orElseThrow().value().utf8(); // Sees that write.
    }
  }
}
