package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.engine.table.KeyTrace;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Expires the entries of a bucket. Per-key TTLs use a priority queue. The bucket TTL needs none,
 * because it expires entries in revision order.
 */
final class Expiry {
  private final BucketState bucket;
  private final DeadlineQueue queue;
  private long ageLimitNanos;

  /** Retained entries below this revision are exempt from the bucket TTL. */
  private long ageingFrom = 1;

  Expiry(BucketState bucket) {
    this.bucket = bucket;
    this.queue = new DeadlineQueue(revision -> bucket.table.stored(revision) != null);
    this.ageLimitNanos = bucket.config().ttl().toNanos();
  }

  void written(StoredEntry stored) {
    if (stored.ttl().isFinite()) {
      queue.add(ownDeadline(stored), stored.revision());
    }
  }

  /** Records the removal of an entry with a per-key TTL. */
  void recordRemoval() {
    queue.recordRemoval();
  }

  /** Reloads the bucket TTL, which applies to existing entries too. */
  void reconfigured() {
    ageLimitNanos = bucket.config().ttl().toNanos();
    ageingFrom = 1;
  }

  /** Returns the earliest deadline in lease time, or {@link Long#MAX_VALUE} if none. */
  long nextDeadline() {
    return Math.min(earliestOwnDeadline(), ageDeadline(ageing()));
  }

  /** A keep-alive leaves the queue alone, so its entry is moved once it is the first. */
  private long earliestOwnDeadline() {
    for (long queued = queue.earliest(); queued != Long.MAX_VALUE; queued = queue.earliest()) {
      long actual = ownDeadline(Objects.requireNonNull(bucket.table.stored(queue.revision())));
      if (actual == queued) {
        return actual;
      }
      queue.postponeFirst(actual);
    }
    return Long.MAX_VALUE;
  }

  private static long ownDeadline(StoredEntry stored) {
    return later(stored.leaseNanos(), stored.ttl().nanos());
  }

  /** Removes up to {@code most} expired entries. */
  Expired expire(ApplyTime now, int most) {
    long keys = 0;
    int entries = 0;
    for (StoredEntry due = nextDue(now.leaseNanos());
        due != null && entries < most;
        due = nextDue(now.leaseNanos())) {
      entries++;
      if (expire(due, now)) {
        keys++;
      }
    }
    return new Expired(keys, entries);
  }

  /**
   * Removes expired entries and the keys they own. A lease's keys are removed together, so the
   * total can exceed {@code most}.
   */
  Expired expireWithOwned(ApplyTime now, int most) {
    long keys = 0;
    int entries = 0;
    for (StoredEntry due = entries < most ? nextDue(now.leaseNanos()) : null;
        due != null;
        due = entries < most ? nextDue(now.leaseNanos()) : null) {
      if (expire(due, now)) {
        keys++;
      }
      entries += 1 + bucket.cascade(now);
    }
    return new Expired(keys, entries);
  }

  /** The number of live keys that expired and the total number of entries removed. */
  record Expired(long keys, int entries) {}

  private @Nullable StoredEntry nextDue(long leaseNanos) {
    long own = earliestOwnDeadline();
    StoredEntry oldest = ageing();
    long age = ageDeadline(oldest);
    if (Math.min(own, age) > leaseNanos || Math.min(own, age) == Long.MAX_VALUE) {
      return null;
    }
    boolean ageFirst =
        oldest != null && (age < own || (age == own && oldest.revision() < queue.revision()));
    return ageFirst ? oldest : bucket.table.stored(queue.revision());
  }

  /** Returns whether a live key ended. */
  private boolean expire(StoredEntry due, ApplyTime now) {
    String key = due.key();
    KeyTrace trace = bucket.table.trace(key);
    boolean newest = trace != null && trace.newest().revision() == due.revision();
    boolean lastTrace = newest && trace != null && trace.count() == 1;
    if (lastTrace && leavesMarker(due)) {
      bucket.markExpired(key, now);
    } else {
      bucket.remove(due);
    }
    return newest && due.isLive();
  }

  private boolean leavesMarker(StoredEntry due) {
    return due.kind() != EntryKind.PURGE && !bucket.config().limitMarkerTtl().isZero();
  }

  private @Nullable StoredEntry ageing() {
    if (ageLimitNanos == 0) {
      return null;
    }
    StoredEntry oldest = bucket.table.nextStored(ageingFrom);
    while (oldest != null && oldest.ttl().equals(Ttl.NEVER)) {
      oldest = bucket.table.nextStored(oldest.revision() + 1);
    }
    ageingFrom = oldest == null ? bucket.lastRevision() + 1 : oldest.revision();
    return oldest;
  }

  private long ageDeadline(@Nullable StoredEntry oldest) {
    return oldest == null ? Long.MAX_VALUE : later(oldest.leaseNanos(), ageLimitNanos);
  }

  private static long later(long nanos, long byNanos) {
    long sum = nanos + byNanos;
    return sum < nanos ? Long.MAX_VALUE : sum;
  }
}
