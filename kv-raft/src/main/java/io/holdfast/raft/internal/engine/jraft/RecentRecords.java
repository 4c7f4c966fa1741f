package io.holdfast.raft.internal.engine.jraft;

import io.holdfast.raft.internal.engine.Overlap;
import io.holdfast.raft.internal.storage.LogRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last records of the log. JRaft reads a whole entry to learn its term, once per append and
 * heartbeat, so these would otherwise come from disk. Immutable.
 *
 * @param records the records, oldest first
 */
record RecentRecords(List<LogRecord> records) {
  static final RecentRecords NONE = new RecentRecords(List.of());

  /** Covers a follower that is four round trips behind, even while batches overlap. */
  private static final int MAX_RECORDS = 4 * Overlap.MAX_BATCHES;

  private static final int MAX_RECORD_BYTES = 1 << 20;
  private static final int MAX_BYTES = 4 * MAX_RECORD_BYTES;

  RecentRecords plus(List<LogRecord> appended) {
    var kept = new ArrayList<>(records);
    for (LogRecord record : appended) {
      if (record.data().length <= MAX_RECORD_BYTES) {
        kept.add(record);
      }
    }
    int first = kept.size();
    long bytes = 0;
    while (first > 0 && kept.size() - first < MAX_RECORDS) {
      bytes += kept.get(first - 1).data().length;
      if (bytes > MAX_BYTES) {
        break;
      }
      first--;
    }
    kept.subList(0, first).clear();
    return new RecentRecords(Collections.unmodifiableList(kept));
  }

  @Nullable LogRecord find(long index) {
    for (LogRecord record : records) {
      if (record.index() == index) {
        return record;
      }
    }
    return null;
  }
}
