package io.holdfast.locks.internal.protocol;

import static java.util.Comparator.comparingLong;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock and its queue as seen by one waiter.
 *
 * @param lock the lock entry, or null if the lock is free
 * @param mine the waiter's ticket, or null
 * @param before the preceding ticket, or the last one if the waiter has not queued; null if there
 *     is none
 * @param revision the revision of the snapshot
 */
public record QueueSnapshot(
    @Nullable Entry lock, @Nullable Entry mine, @Nullable Entry before, long revision) {
  /** Returns the ranges that {@link #of(Listing)} needs: three entries at any queue length. */
  public static List<KeyRange> ranges(
      String lock, String ticket, String queue, long ticketRevision) {
    return List.of(
        KeyRange.key(lock), KeyRange.key(ticket), KeyRange.newest(queue, 1).before(ticketRevision));
  }

  /** Reads a result that begins with {@link #ranges}. */
  public static QueueSnapshot of(Listing<RangeResult> found) {
    List<RangeResult> ranges = found.items();
    return new QueueSnapshot(
        ranges.get(0).first().orElse(null),
        ranges.get(1).first().orElse(null),
        ranges.get(2).first().orElse(null),
        found.revision());
  }

  /** Reads a full listing of a plain NATS server, where renewals change a ticket's revision. */
  public static QueueSnapshot byPosition(Listing<Entry> listing, LockKeys keys, String ticket) {
    var byPosition =
        listing.items().stream().sorted(comparingLong(LockRecord::grantRevision)).toList();
    return of(byPosition, listing.revision(), keys, ticket);
  }

  private static QueueSnapshot of(
      List<Entry> entries, long revision, LockKeys keys, String ticket) {
    Entry lock = null;
    Entry mine = null;
    Entry before = null;
    for (var entry : entries) {
      if (entry.key().equals(keys.lock())) {
        lock = entry;
      } else if (entry.key().equals(ticket)) {
        mine = entry;
      } else if (mine == null) {
        before = entry;
      }
    }
    return new QueueSnapshot(lock, mine, before, revision);
  }
}
