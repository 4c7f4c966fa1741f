package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import io.holdfast.locks.internal.protocol.QueueSnapshot;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What blocks an attempt on a read-write lock or semaphore, at one revision. Immutable.
 *
 * @param own the attempt's own hold and ticket, and the ticket before it
 * @param size the entry with the number of permits, or null
 * @param blocker a recent entry under {@link AdmissionRule#blockers}, or null if there is none
 * @param blockers the number of such entries
 */
record SharedQueueSnapshot(
    QueueSnapshot own, @Nullable Entry size, @Nullable Entry blocker, long blockers) {
  private static final int SIZE = 3;

  /** Returns the ranges to read: at most six entries, however many hold or wait. */
  static List<KeyRange> ranges(
      SharedKeys keys, String hold, String ticket, long ticketRevision, AdmissionRule admission) {
    var ranges = new ArrayList<>(QueueSnapshot.ranges(hold, ticket, keys.line(), ticketRevision));
    ranges.add(SIZE, KeyRange.key(keys.size()));
    admission.blockers().forEach(prefix -> ranges.add(KeyRange.newest(prefix, 1)));
    return ranges;
  }

  /** Reads the result of {@link #ranges}. */
  static SharedQueueSnapshot of(Listing<RangeResult> found) {
    List<RangeResult> ranges = found.items();
    Entry blocker = null;
    long blockers = 0;
    for (RangeResult range : ranges.subList(SIZE + 1, ranges.size())) {
      blocker = range.first().orElse(blocker);
      blockers += range.count();
    }
    return new SharedQueueSnapshot(
        QueueSnapshot.of(found), ranges.get(SIZE).first().orElse(null), blocker, blockers);
  }
}
