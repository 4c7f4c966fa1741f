package io.holdfast.config;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.holdfast.config.internal.sync.CacheInvalidator;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CaffeineCacheMetrics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A read-through cache for a bucket that is too large to keep in a {@link ConfigView}. Thread-safe.
 *
 * <p>The first read of a key fetches it and caches the result, even if the key is absent. A watch
 * invalidates keys as they change. Results are usually at most milliseconds out of date, and never
 * older than {@link CacheOptions#longestAge(java.time.Duration)}, even if the watch fails or the
 * key expires. Use {@link #get(String, long)} to read your own writes.
 */
public final class CachedBucket implements AutoCloseable {
  private final Bucket bucket;
  private final AsyncCache<String, Optional<Entry>> known;
  private final CacheInvalidator invalidation;

  private CachedBucket(Bucket bucket, CacheOptions options) {
    this.bucket = bucket;
    Scheduler scheduler = options.scheduler();
    var cache =
        Caffeine.newBuilder()
            .maximumSize(options.maxKeys())
            .expireAfterWrite(options.longestAge())
            .ticker(scheduler.clock()::nanos)
            .executor(scheduler);
    // A lambda would load Micrometer, which is optional.
    if (options.meters().isPresent()) {
      cache.recordStats();
    }
    this.known = cache.buildAsync();
    if (options.meters().isPresent()) {
      CaffeineCacheMetrics.monitor(options.meters().get(), known, bucket.name(), Tags.empty());
    }
    this.invalidation = new CacheInvalidator(bucket, known.asMap(), scheduler);
  }

  /**
   * Creates a cache and starts watching the bucket.
   *
   * @param bucket the bucket to read from
   * @param options the cache options
   * @return the cache, which the caller must close
   */
  public static CachedBucket of(Bucket bucket, CacheOptions options) {
    var cached = new CachedBucket(bucket, options);
    cached.invalidation.start();
    return cached;
  }

  /**
   * Reads a key, from the cache if possible. A cache miss can fail like {@link
   * Bucket#getAsync(String)}; failures are not cached.
   *
   * @param key the key to read
   * @return a stage with the latest known entry, or empty if the key has no value
   */
  public CompletionStage<Optional<Entry>> getAsync(String key) {
    return invalidation.isActive() ? lookUp(key).copy() : read(key);
  }

  /** Counts one hit or one miss. The result is shared, so callers must not cancel it. */
  private CompletableFuture<Optional<Entry>> lookUp(String key) {
    return known.get(key, (missing, executor) -> read(missing));
  }

  private CompletableFuture<Optional<Entry>> read(String key) {
    return bucket.getAsync(key).toCompletableFuture();
  }

  /**
   * Reads a key, blocking on a cache miss; see {@link #getAsync(String)}.
   *
   * @param key the key to read
   * @return the latest known entry, or empty if the key has no value
   * @throws InterruptedException if interrupted while waiting
   */
  public Optional<Entry> get(String key) throws InterruptedException {
    if (!invalidation.isActive()) {
      return Waiting.on(read(key));
    }
    var found = lookUp(key);
    return found.isDone() && !found.isCompletedExceptionally()
        ? found.join()
        : Waiting.on(found.copy());
  }

  /**
   * Reads a key, ignoring a cached entry older than {@code revision}. Pass the revision of a write
   * to see that write or a later one.
   *
   * @param key the key to read
   * @param revision the oldest acceptable revision
   * @return a stage with the entry, or empty if the key has no value
   */
  public CompletionStage<Optional<Entry>> getAsync(String key, long revision) {
    var hit = known.asMap().get(key); // not counted
    if (hit != null && !isAt(hit, revision)) {
      known.asMap().remove(key, hit);
    }
    return getAsync(key);
  }

  private static boolean isAt(CompletableFuture<Optional<Entry>> read, long revision) {
    return read.isDone()
        && !read.isCompletedExceptionally()
        && read.join().filter(entry -> entry.revision() >= revision).isPresent();
  }

  /**
   * Reads a key at or after a revision; see {@link #getAsync(String, long)}.
   *
   * @param key the key to read
   * @param revision the oldest acceptable revision
   * @return the entry, or empty if the key has no value
   * @throws InterruptedException if interrupted while waiting
   */
  public Optional<Entry> get(String key, long revision) throws InterruptedException {
    return Waiting.on(getAsync(key, revision));
  }

  /** Stops the watch and clears the cache. Later reads go to the bucket. Idempotent. */
  @Override
  public void close() {
    invalidation.close();
  }
}
