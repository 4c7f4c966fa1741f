package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.watch.KeyFilter;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The retained entries of one bucket, with a single writer and lock-free readers.
 *
 * <p>The {@link BucketView} methods are thread-safe. Only the apply thread may modify or capture
 * the table. It adds new entries, removes displaced ones, then makes a volatile write in {@link
 * #publish}. A reader that finds an unpublished entry waits the few microseconds until its
 * transaction is published, or throws if the writer has failed.
 */
public final class EntryTable implements BucketView {
  /** The number of spins before a waiting reader parks. */
  private static final int SPINS = 200;

  private static final long PAUSE_NANOS = 1_000;

  private final BucketId id;
  private final Instant created;
  private final CursorNotifier signals = new CursorNotifier();

  private volatile PublishedState published;
  private volatile long deletedKeys;
  private volatile boolean gone;
  private volatile @Nullable Throwable failure;
  private volatile Map<String, SourcePosition> sourcePositions = Map.of();
  private volatile Map<String, StoredConsumer> consumers = Map.of();

  /** Updated before an entry is removed, so that a check after scanning detects the removal. */
  private volatile Losses losses = Losses.NONE;

  /** Creates an empty table. */
  public EntryTable(BucketId id, BucketConfig config, Instant created) {
    this.id = id;
    this.created = created;
    this.published = new PublishedState(new Contents(), config, 0, losses, 0, 0, 0);
  }

  @Override
  public BucketId id() {
    return id;
  }

  @Override
  public BucketConfig config() {
    return published.config();
  }

  /** Retries until no publication intervenes, so that all fields are consistent. */
  @Override
  @SuppressWarnings("ReferenceEquality") // Equal publications can differ in first revision.
  public BucketStatus status() {
    PublishedState now = published;
    long first = firstRevision(now);
    for (PublishedState again = published; again != now; again = published) {
      now = again;
      first = firstRevision(now);
    }
    return new BucketStatus(
        now.config(),
        id.incarnation(),
        created,
        now.entries(),
        now.keys(),
        now.bytes(),
        first,
        now.lastRevision(),
        now.losses().traceFloor());
  }

  @Override
  public Map<String, SourcePosition> sourcePositions() {
    return sourcePositions;
  }

  @Override
  public Map<String, StoredConsumer> consumers() {
    return consumers;
  }

  /** Publishes a thread-safe map of the durable consumers. */
  public void consumers(Map<String, StoredConsumer> byName) {
    consumers = Collections.unmodifiableMap(byName);
  }

  /** Returns the number of keys whose newest entry is a marker. Thread-safe. */
  public long deletedKeys() {
    return deletedKeys;
  }

  @Override
  public long lastRevision() {
    return published.lastRevision();
  }

  @Override
  public @Nullable Entry latest(String key) {
    Contents now = contents();
    StoredEntry newest = now.traces.newest(key);
    if (newest != null) {
      awaitPublished(newest.revision(), now);
    }
    return newest;
  }

  @Override
  public @Nullable Entry at(long revision) {
    if (revision < 1 || revision > lastRevision()) {
      return null;
    }
    return contents().index.get(revision);
  }

  @Override
  public @Nullable Entry next(long from, String filter) {
    PublishedState now = published;
    // Include unpublished entries, which may have displaced a key's only visible entry.
    StoredEntry found =
        EntryScan.of(KeyFilter.of(filter), now).next(Math.max(1, from), Long.MAX_VALUE);
    if (found != null) {
      awaitPublished(found.revision(), now.contents());
    }
    return found;
  }

  @Override
  public boolean isShortScan(long from, KeyFilter filter) {
    PublishedState now = published;
    int most = SHORT_SCAN / filter.cost();
    return Math.min(now.entries(), now.lastRevision() - from) <= most
        || now.contents().sorted.candidates(filter, most / now.config().history()) != null;
  }

  /** Returns the keys with a retained entry, published or not. Thread-safe. */
  public KeyPrefixes prefixes() {
    return contents().sorted;
  }

  @Override
  public List<Entry> history(String key) {
    Contents now = contents();
    KeyTrace trace = now.traces.get(key);
    if (trace == null) {
      return List.of();
    }
    List<StoredEntry> kept = trace.all();
    awaitPublished(kept.get(kept.size() - 1).revision(), now);
    return List.copyOf(kept);
  }

  @Override
  public Cursor open(WatchOptions options, Runnable ready) {
    return TableCursor.open(this, options, ready);
  }

  /** Returns the history of {@code key}, including unpublished entries, or null. */
  public @Nullable KeyTrace trace(String key) {
    return contents().traces.get(key);
  }

  /** Returns the newest entry of {@code key}, published or not, or null. */
  public @Nullable StoredEntry newest(String key) {
    return contents().traces.newest(key);
  }

  /** Returns the entry at {@code revision}, published or not, or null. */
  public @Nullable StoredEntry stored(long revision) {
    return contents().index.get(revision);
  }

  /** Returns the first entry at or after {@code from}, published or not, or null. */
  public @Nullable StoredEntry nextStored(long from) {
    return contents().index.walk().next(from, Long.MAX_VALUE);
  }

  /** Visits each key's history in unspecified order. The action must not modify the table. */
  public void forEachTrace(Consumer<KeyTrace> action) {
    contents().traces.forEach(action);
  }

  /** Visits all entries in revision order. The action must not modify the table. */
  public void forEachEntry(Consumer<StoredEntry> action) {
    var walk = contents().index.walk();
    for (StoredEntry next = walk.next(1, Long.MAX_VALUE);
        next != null;
        next = walk.next(next.revision() + 1, Long.MAX_VALUE)) {
      action.accept(next);
    }
  }

  /** Returns the number of retained entries. */
  public long entries() {
    return contents().entries();
  }

  /** Returns the number of keys with a retained entry. */
  public long keys() {
    return contents().keys();
  }

  /** Returns the total size of retained keys, headers and values. */
  public long bytes() {
    return contents().bytes();
  }

  /** Returns the total {@link StateUsage#surcharge(Entry)} of the retained entries. */
  public long surcharge() {
    return contents().surcharge();
  }

  /** Returns the quota usage of the markers whose TTL is a minute or less. */
  public long shortLivedMarkerBytes() {
    return contents().shortLivedMarkerBytes();
  }

  /** Returns the revision below which a watch cannot resume. */
  public long traceFloor() {
    return losses.traceFloor();
  }

  /** Adds the first entry of a key. */
  public void insert(StoredEntry stored) {
    contents().insert(stored);
  }

  /** Appends an entry to a key and removes the key's {@code surplus} oldest entries. */
  public void append(KeyTrace trace, StoredEntry stored, int surplus) {
    contents().append(trace, stored, surplus);
  }

  /**
   * Removes an entry. If it is the key's newest, cursors that missed it are notified.
   *
   * @param lastRevision the bucket's last revision, published or not
   * @return the key's remaining history, or null if empty
   */
  public @Nullable KeyTrace remove(KeyTrace trace, StoredEntry stored, long lastRevision) {
    if (trace.newest().revision() == stored.revision()) {
      losses =
          trace.count() == 1
              ? losses.plusTrace(stored, lastRevision)
              : losses.plusSurfacing(stored);
      signals.recordLoss(stored);
    }
    return contents().remove(trace, stored);
  }

  /** Records that the history before {@code revision} is incomplete. */
  public void raiseTraceFloor(long revision) {
    losses = losses.withFloorAtLeast(revision);
  }

  /** Replaces a key's newest entry with one of the same revision. */
  public void replaceNewest(KeyTrace trace, StoredEntry after) {
    contents().replaceNewest(trace, after);
  }

  /** Publishes the copy positions. The copied entries must already be published. */
  public void sourcePositions(Map<String, SourcePosition> positions) {
    sourcePositions = Map.copyOf(positions);
  }

  /** Makes everything up to {@code lastRevision} visible. */
  public void publish(BucketConfig config, long lastRevision) {
    publish(contents(), config, lastRevision);
  }

  private void publish(Contents now, BucketConfig config, long lastRevision) {
    deletedKeys = now.deletedKeys();
    published =
        new PublishedState(
            now, config, lastRevision, losses, now.entries(), now.keys(), now.bytes());
  }

  /** Notifies cursors of newly published entries. The caller must issue a memory fence first. */
  public void signal() {
    signals.notifyCursors(contents().index, published.lastRevision());
  }

  /** Marks the bucket as deleted and notifies cursors. The view remains readable. */
  public void end() {
    gone = true;
    signals.wakeAll();
  }

  /** Reports a writer failure to waiting readers and cursors. */
  public void fail(Throwable cause) {
    failure = cause;
    signals.wakeAll();
  }

  /** Creates the exception thrown to a reader after a writer failure. */
  public static StoreClosedException halfChanged(Throwable cause) {
    return new StoreClosedException(
        "the store has stopped: applying an earlier command failed", cause);
  }

  /** Captures all entries in revision order, in constant time. */
  public Collection<StoredEntry> capture() {
    return contents().index.capture(contents().entries());
  }

  /**
   * Replaces the contents with snapshot entries in revision order. Open cursors must resynchronize,
   * because the changes they missed are unknown.
   */
  public void restore(
      Collection<StoredEntry> stored, BucketConfig config, long lastRevision, long traceFloor) {
    losses = Losses.atFloor(traceFloor);
    // Swap atomically, so that a new cursor sees either the old or the new contents.
    publish(Contents.of(stored), config, lastRevision);
    signals.replaced(lastRevision);
  }

  boolean isGone() {
    return gone;
  }

  PublishedState published() {
    return published;
  }

  /** Returns the compaction state, including unpublished removals. */
  Losses losses() {
    return losses;
  }

  CursorNotifier signals() {
    return signals;
  }

  /** Returns whether any cursor is open. Thread-safe. */
  public boolean isWatched() {
    return !signals.cursors().isEmpty();
  }

  private Contents contents() {
    return published.contents();
  }

  private boolean isCurrent(Contents era) {
    return era == contents();
  }

  EntryScan scan(KeyFilter filter) {
    return EntryScan.of(filter, published);
  }

  long firstRevision(PublishedState at) {
    StoredEntry first = at.contents().index.walk().next(1, at.lastRevision());
    return first == null ? at.lastRevision() + 1 : first.revision();
  }

  /**
   * Waits until {@code revision} is published or a snapshot replaces the contents.
   *
   * @throws StoreClosedException if the writer has failed
   */
  private void awaitPublished(long revision, Contents era) {
    for (int spins = 0; published.lastRevision() < revision && isCurrent(era); spins++) {
      if (spins < SPINS) {
        Thread.onSpinWait();
      } else {
        requireWriter();
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private void requireWriter() {
    StoreClosedException stopped = stopped();
    if (stopped != null) {
      throw stopped;
    }
  }

  /** Returns an exception if the writer has failed, otherwise null. */
  @Nullable StoreClosedException stopped() {
    Throwable cause = failure;
    return cause == null ? null : halfChanged(cause);
  }
}
