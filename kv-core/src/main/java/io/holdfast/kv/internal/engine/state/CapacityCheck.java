package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.KeyTrace;
import io.holdfast.kv.internal.engine.table.ShortLivedMarkers;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a write against the bucket size limit and the state quota. Markers, renewals and values no
 * larger than those they replace are allowed, so that space can be freed and locks keep working.
 * Each exemption is bounded and cannot be used to bypass the quota.
 *
 * <p>Stored authors count as usage. They count neither in a write nor in the entries that it
 * replaces, so a write fits regardless of who makes it.
 */
final class CapacityCheck {
  /** Markers that expire within this time, such as those cancelling an acquire, are exempt. */
  static final long EXEMPT_MARKER_NANOS = ShortLivedMarkers.MAX_TTL_NANOS;

  /** Message IDs retained for at most this time count as usage but never cause a rejection. */
  private static final Duration EXEMPT_ID_RETENTION = MessageId.Request.SHORTEST_MEMORY;

  /** The header bytes of a marker that are exempt; any excess counts like a value. */
  static final int MARKER_HEADERS = ShortLivedMarkers.MAX_HEADER_BYTES;

  private static final Freed NOTHING = new Freed(0, 0, 0);

  private final BucketState bucket;
  private final Quota quota;

  CapacityCheck(BucketState bucket, Quota quota) {
    this.bucket = bucket;
    this.quota = quota;
  }

  /** The entries and bytes that an operation frees. */
  private record Freed(long entries, long bytes, long surcharge) {}

  /** Returns a rejection if the write does not fit, otherwise null. */
  @Nullable Refusal refusal(List<Operation> operations, MessageId id) {
    Refusal full = bucket.config().maxBytes() >= 0 ? inBucket(operations) : null;
    return full == null && quota.isSet() ? inQuota(operations, id) : full;
  }

  /** Returns how many bytes of a bucket are exempt because they disappear within minutes. */
  static long shortLivedBytes(BucketConfig config, EntryTable table, DeduplicationTable ids) {
    // An expired delete leaves a limit marker, which may stay for long.
    boolean markersLeave = config.limitMarkerTtl().toNanos() <= EXEMPT_MARKER_NANOS;
    boolean idsLeave = config.duplicateWindow().compareTo(EXEMPT_ID_RETENTION) <= 0;
    return (markersLeave ? table.shortLivedMarkerBytes() : 0) + (idsLeave ? ids.bytes() : 0);
  }

  /** Applies the NATS discard policy, except that markers are always allowed. */
  private @Nullable Refusal inBucket(List<Operation> operations) {
    long limit = bucket.config().maxBytes();
    boolean discardNew = bucket.config().flags().discardNew();
    long total = bucket.table.bytes();
    var step = new Step(operations);
    String grows = null;
    for (Operation operation : operations) {
      boolean first = step.touches(operation);
      long size = size(operation);
      long freed = step.freed(operation, first).bytes();
      total += size - freed;
      if (operation instanceof Operation.Put put) {
        if (size > limit) {
          return new Refusal(Refusal.Code.BUCKET_FULL, put.key(), -1, limit, size);
        }
        if (grows == null && size > freed && !(first && isRenewal(put))) {
          grows = put.key();
        }
      }
    }
    return discardNew && grows != null && total > limit && total > bucket.table.bytes()
        ? new Refusal(Refusal.Code.BUCKET_FULL, grows, -1, limit, total)
        : null;
  }

  /**
   * Checks net growth, so that a lock hand-over can reuse the space of the waiter's queue entry.
   */
  private @Nullable Refusal inQuota(List<Operation> operations, MessageId id) {
    long growth = growth(id);
    var step = new Step(operations);
    String grows = growth > 0 ? operations.get(0).key() : null;
    for (Operation operation : operations) {
      boolean first = step.touches(operation);
      long more = growth(operation, first, step.freed(operation, first));
      growth += more;
      if (grows == null && more > 0) {
        grows = operation.key();
      }
    }
    Refusal refusal = grows == null ? null : quota.refusal(grows, growth);
    boolean reserved =
        refusal != null
            && operations.stream().allMatch(CapacityCheck::isTemporary)
            && quota.fitsReserve(bucket.share.reserveBytes(), growth);
    return reserved ? null : refusal;
  }

  /** Returns whether the entry will disappear by itself, as leases, locks and tickets do. */
  private static boolean isTemporary(Operation operation) {
    return operation.ttl().isFinite()
        || (operation instanceof Operation.Put put && put.owner() != null);
  }

  /** Exempts short-lived message IDs so that deletes and renewals can carry them. */
  private long growth(MessageId id) {
    boolean stays = bucket.config().duplicateWindow().compareTo(EXEMPT_ID_RETENTION) > 0;
    return stays && id instanceof MessageId.Foreign foreign
        ? DeduplicationTable.bytes(foreign.id())
        : 0;
  }

  /** Returns the permanent growth in bytes, which is negative if space is freed. */
  private long growth(Operation operation, boolean first, Freed freed) {
    long less = StateUsage.ofEntries(freed.entries(), freed.bytes());
    long net = StateUsage.ofEntries(1, size(operation)) - less;
    if (!quota.isLegacy()) {
      net += surcharge(operation) - freed.surcharge();
    }
    if (operation instanceof Operation.Put put) {
      return first && isRenewal(put) ? Math.min(0, net) : net;
    }
    int headers = AuthorHeader.bytesWithout(operation.headers());
    long uncounted = size(operation) - Math.max(0, headers - MARKER_HEADERS);
    long marker = StateUsage.ofEntries(1, uncounted);
    if (isBrief(operation)) {
      return net - marker;
    }
    StoredEntry newest = bucket.newest(operation.key());
    boolean ends = first && newest != null && newest.isLive();
    return ends && net > 0 ? Math.max(0, net - marker) : net;
  }

  /**
   * Returns whether a marker expires soon, including the limit marker that follows an expired
   * delete.
   */
  private boolean isBrief(Operation marker) {
    Ttl ttl = bucket.effective(marker.ttl());
    long then = marker instanceof Operation.Purge ? 0 : bucket.config().limitMarkerTtl().toNanos();
    return ttl.isFinite() && ttl.nanos() <= EXEMPT_MARKER_NANOS - then;
  }

  private boolean isRenewal(Operation.Put put) {
    StoredEntry before = bucket.newest(put.key());
    return before != null
        && before.isLive()
        && before.ttl().isFinite()
        && put.ttl().isFinite()
        && (size(put) <= size(before) || RenewalCheck.differsOnlyInNumbers(before, put));
  }

  private static long surcharge(Operation operation) {
    return operation instanceof Operation.Put put
        ? StateUsage.surcharge(put.value().length(), put.owner() != null)
        : 0;
  }

  private static long size(Operation operation) {
    long value = operation instanceof Operation.Put put ? put.value().length() : 0;
    return Names.utf8Length(operation.key())
        + AuthorHeader.bytesWithout(operation.headers())
        + value;
  }

  private static long size(StoredEntry entry) {
    Headers headers = entry.headers();
    return entry.size() - headers.block().length() + AuthorHeader.bytesWithout(headers);
  }

  /** Tracks the space freed by one write, counting each entry only once. */
  private final class Step {
    /** The keys seen so far, or null for a single-operation write. */
    private final @Nullable Set<String> keys;

    private final boolean endsAll;
    private boolean begun;

    Step(List<Operation> operations) {
      keys = operations.size() > 1 ? new HashSet<>() : null;
      endsAll = hasRollup(operations);
    }

    private static boolean hasRollup(List<Operation> operations) {
      for (Operation operation : operations) {
        if (operation instanceof Operation.Put put && put.rollup() == Rollup.BUCKET) {
          return true;
        }
      }
      return false;
    }

    /** Returns whether {@code operation} is the first in this write to affect its key. */
    boolean touches(Operation operation) {
      return !endsAll && (keys == null || keys.add(operation.key()));
    }

    Freed freed(Operation operation, boolean first) {
      if (endsAll && !begun) {
        begun = true;
        return new Freed(bucket.table.entries(), bucket.table.bytes(), bucket.table.surcharge());
      }
      KeyTrace trace = first ? bucket.table.trace(operation.key()) : null;
      if (trace == null) {
        return NOTHING;
      }
      boolean alone =
          operation instanceof Operation.Purge
              || (operation instanceof Operation.Put put && put.rollup() == Rollup.KEY);
      if (alone) {
        long all = 0;
        long surcharge = 0;
        for (StoredEntry kept : trace.all()) {
          all += size(kept);
          surcharge += StateUsage.surcharge(kept);
        }
        return new Freed(trace.count(), all, surcharge);
      }
      return trace.count() >= bucket.config().history()
          ? new Freed(1, size(trace.oldest()), StateUsage.surcharge(trace.oldest()))
          : NOTHING;
    }
  }
}
