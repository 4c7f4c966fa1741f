package io.holdfast.config;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts a cached key when the watch reports a change. In-flight reads are in the same map, so a
 * read that started before the change is evicted too and its stale result is never cached.
 *
 * <p>Thread-safe: there is one watch at a time, its callbacks never overlap, and {@link Running}
 * closes it. A failed watch is restarted after a delay.
 */
final class Invalidation implements WatchListener {
  private static final Logger logger = LoggerFactory.getLogger(Invalidation.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Bucket bucket;
  private final Map<String, ?> known;
  private final Scheduler scheduler;
  private final Running watch = new Running();
  private volatile boolean heard;

  Invalidation(Bucket bucket, Map<String, ?> known, Scheduler scheduler) {
    this.bucket = bucket;
    this.known = known;
    this.scheduler = scheduler;
  }

  void begin() {
    if (!watch.isClosed()) {
      var changes = new WatchOptions(List.of(">"), Start.UPDATES, true, false);
      watch.begun(bucket.watch(changes, this)::close);
    }
  }

  /** Returns whether the watch is active, and so whether cached entries can be trusted. */
  boolean isHeard() {
    return heard && !watch.isClosed();
  }

  void close() {
    watch.close();
    known.clear();
  }

  @Override
  public void onEntry(Entry entry) {
    known.remove(entry.key());
  }

  /** Clears the cache, since entries read before the watch started may be stale. */
  @Override
  public void onSynced(long revision) {
    known.clear();
    heard = true;
  }

  @Override
  public void onResync(CompactedException why) {
    known.clear();
  }

  @Override
  public void onClosed(HoldfastException why) {
    heard = false;
    if (!(why instanceof StoreClosedException) && !watch.isClosed()) {
      logger.debug(
          "Caching of bucket '{}' is disabled until its watch is restored: {}",
          bucket.name(),
          why.getMessage());
      scheduler.schedule(PAUSE, this::begin);
    }
  }
}
