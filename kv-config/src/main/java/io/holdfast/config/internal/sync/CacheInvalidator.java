package io.holdfast.config.internal.sync;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.event.Level;

/**
 * Evicts a cached key when the watch reports a change. In-flight reads are in the same map, so a
 * read that started before the change is evicted too and its stale result is never cached.
 *
 * <p>Thread-safe: there is one watch at a time, its callbacks never overlap, and {@link
 * CancellationSlot} closes it. A failed watch is restarted after a delay.
 */
public final class CacheInvalidator implements WatchListener {
  private static final Log logger = Log.of(CacheInvalidator.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Bucket bucket;
  private final Map<String, ?> cache;
  private final Scheduler scheduler;
  private final CancellationSlot watch = new CancellationSlot();
  private volatile boolean active;

  public CacheInvalidator(Bucket bucket, Map<String, ?> cache, Scheduler scheduler) {
    this.bucket = bucket;
    this.cache = cache;
    this.scheduler = scheduler;
  }

  public void start() {
    if (!watch.isClosed()) {
      var changes = new WatchOptions(List.of(">"), Start.UPDATES, true, false);
      watch.replace(bucket.watch(changes, this)::close);
    }
  }

  /** Returns whether the watch is active, and so whether cached entries can be trusted. */
  public boolean isActive() {
    return active && !watch.isClosed();
  }

  public void close() {
    watch.close();
    cache.clear();
  }

  @Override
  public void onEntry(Entry entry) {
    cache.remove(entry.key());
  }

  /** Clears the cache, since entries read before the watch started may be stale. */
  @Override
  public void onSynced(long revision) {
    cache.clear();
    active = true;
  }

  @Override
  public void onResync(CompactedException why) {
    cache.clear();
  }

  @Override
  public void onClosed(HoldfastException why) {
    boolean wasActive = active;
    active = false;
    if (!(why instanceof StoreClosedException) && !watch.isClosed()) {
      logger.at(
          wasActive ? Level.WARN : Level.DEBUG,
          "Caching of bucket '{}' is disabled until its watch is restored: {}",
          bucket.name(),
          why.getMessage());
      scheduler.schedule(RETRY_DELAY, this::start);
    }
  }
}
