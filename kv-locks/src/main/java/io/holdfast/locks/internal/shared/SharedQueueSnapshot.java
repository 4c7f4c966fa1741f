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
 * @param ahead the ticket to wait for: the preceding one, or for a reader that of the preceding
 *     writer; null if there is none
 * @param noWriterBefore for a reader, a revision below which no writer has a ticket
 */
record SharedQueueSnapshot(
    QueueSnapshot own,
    @Nullable Entry size,
    @Nullable Entry blocker,
    long blockers,
    @Nullable Entry ahead,
    long noWriterBefore) {
  private static final int SIZE = 3;

  /** Returns the ranges to read: at most eight entries, however many hold or wait. */
  static List<KeyRange> ranges(
      SharedKeys keys,
      String hold,
      String ticket,
      long ticketRevision,
      AdmissionRule admission,
      boolean reader) {
    var ranges = new ArrayList<>(QueueSnapshot.ranges(hold, ticket, keys.line(), ticketRevision));
    ranges.add(SIZE, KeyRange.key(keys.size()));
    admission.blockers().forEach(prefix -> ranges.add(KeyRange.newest(prefix, 1)));
    if (reader) {
      String writers = keys.queue(keys.writers());
      ranges.add(KeyRange.newest(writers, 1).before(ticketRevision));
      ranges.add(KeyRange.oldest(writers, 1));
    }
    return ranges;
  }

  /** Reads the result of {@link #ranges}. */
  static SharedQueueSnapshot of(Listing<RangeResult> found, boolean reader) {
    List<RangeResult> ranges = found.items();
    int writers = reader ? ranges.size() - 2 : ranges.size();
    Entry blocker = null;
    long blockers = 0;
    for (RangeResult range : ranges.subList(SIZE + 1, writers)) {
      blocker = range.first().orElse(blocker);
      blockers += range.count();
    }
    var own = QueueSnapshot.of(found);
    Entry size = ranges.get(SIZE).first().orElse(null);
    if (!reader) {
      return new SharedQueueSnapshot(own, size, blocker, blockers, own.before(), 0);
    }
    return new SharedQueueSnapshot(
        own,
        size,
        blocker,
        blockers,
        ranges.get(writers).first().orElse(null),
        ranges.get(writers + 1).first().map(Entry::revision).orElse(found.revision() + 1));
  }
}
