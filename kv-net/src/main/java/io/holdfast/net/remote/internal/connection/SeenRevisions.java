package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.net.internal.wire.SeenRevision;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The highest revisions that a client has seen in one store, and whether that store has since been
 * found behind them. A caller obtains this object before it sends a request, so that a late reply
 * never counts for the next store. Thread-safe.
 */
public final class SeenRevisions {
  /** For a store that is not durable or not known yet. It records nothing. */
  public static final SeenRevisions NONE = new SeenRevisions(StoreId.UNKNOWN, () -> {});

  private static final int MAX_BUCKETS = 4_096;

  /** {@code order} grows with each change in any bucket. */
  private record Seen(long incarnation, long revision, long order) {
    boolean isBefore(long otherIncarnation, long otherRevision) {
      return incarnation < otherIncarnation
          || (incarnation == otherIncarnation && revision < otherRevision);
    }
  }

  private final StoreId store;
  private final Runnable onRollback;
  private final Map<String, Seen> byBucket = new ConcurrentHashMap<>();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicReference<@Nullable String> rollback = new AtomicReference<>();

  /** {@code onRollback} runs at most once, on any thread. */
  SeenRevisions(StoreId store, Runnable onRollback) {
    this.store = store;
    this.onRollback = onRollback;
  }

  StoreId store() {
    return store;
  }

  /** Records a revision that the store has reported. */
  public void saw(String bucket, long incarnation, long revision) {
    Seen known = byBucket.get(bucket);
    if (!store.isDurable() || (known != null && !known.isBefore(incarnation, revision))) {
      return;
    }
    if (known == null && byBucket.size() >= MAX_BUCKETS) {
      long kept = changes.get() - MAX_BUCKETS / 2;
      byBucket.values().removeIf(each -> each.order < kept);
    }
    byBucket.merge(
        bucket,
        new Seen(incarnation, revision, changes.incrementAndGet()),
        (old, next) -> old.isBefore(incarnation, revision) ? next : old);
  }

  /** Call before a write is first sent, because concurrent writes may be applied in any order. */
  public Write beginWrite(String bucket) {
    return new Write(bucket, byBucket.get(bucket));
  }

  /** Returns the revisions of the buckets that have changed last. */
  List<SeenRevision> latest(int limit) {
    return Map.copyOf(byBucket).entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().order))
        .limit(limit)
        .map(each ->
            new SeenRevision(each.getKey(), each.getValue().incarnation, each.getValue().revision))
        .toList();
  }

  /** Records that a server lacks a revision of a bucket, unless it serves another store. */
  void foundBehind(StoreId server, String bucket) {
    if (store.isDurable() && server.isDurable() && !store.differsFrom(server)) {
      rolledBack(bucket);
    }
  }

  /**
   * Returns why the store must not be used again, or null. This is final, because other clients can
   * soon take an old copy past the revisions that it lacked.
   */
  @Nullable String rollback() {
    return rollback.get();
  }

  private void rolledBack(String bucket) {
    String reason =
        ("the store has gone back in time: bucket '%s' lacks a revision that this client has seen,"
                + " as on an old copy of a data directory, so writes are missing and fencing tokens"
                + " would repeat. Stop all nodes, and run 'holdfast recover' on the directory that"
                + " you want to keep")
            .formatted(bucket);
    if (rollback.compareAndSet(null, reason)) {
      onRollback.run();
    }
  }

  /** A write in progress. Its check also works on servers that ignore the one at login. */
  public final class Write {
    private final String bucket;
    private final @Nullable Seen before;

    private Write(String bucket, @Nullable Seen before) {
      this.bucket = bucket;
      this.before = before;
    }

    /**
     * Records the write's revisions.
     *
     * @throws IndeterminateException if the store has issued one of them before
     */
    public void acknowledged(long incarnation, long firstRevision, int operations) {
      if (before != null && before.incarnation == incarnation && firstRevision <= before.revision) {
        rolledBack(bucket);
        throw new IndeterminateException("a write was applied, but " + rollback());
      }
      saw(bucket, incarnation, firstRevision + operations - 1);
    }

    /**
     * Records a revision whose reply names no incarnation. If the bucket was recreated meanwhile,
     * this raises the revision of an incarnation that has ended, which does no harm.
     */
    public void acknowledged(long revision) {
      if (before != null) {
        saw(bucket, before.incarnation, revision);
      }
    }
  }
}
