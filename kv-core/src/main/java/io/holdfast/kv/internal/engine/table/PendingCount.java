package io.holdfast.kv.internal.engine.table;

/**
 * Maintains an upper bound on a cursor's unread entries. For a large backlog, it adjusts the count
 * incrementally and recounts once half is consumed, because entries can also be removed unread.
 * Confined to the cursor's consumer.
 */
final class PendingCount {
  /** Counts deliverable entries in a range of revisions. */
  @FunctionalInterface
  interface Counter {
    long count(long from, long to);
  }

  /** Backlogs of up to this many revisions are always counted exactly. */
  private static final long EXACT_RANGE = 1024;

  private final Counter counter;
  private long left;
  private long countedTo;
  private long recountAt;

  PendingCount(Counter counter) {
    this.counter = counter;
  }

  /**
   * Returns the backlog up to {@code last} after reading {@code read} entries and reaching {@code
   * position}.
   */
  long after(long position, long last, int read) {
    left -= read;
    if (last - position > EXACT_RANGE && position < countedTo && left > recountAt) {
      left += counter.count(countedTo + 1, last);
    } else {
      left = counter.count(position + 1, last);
      recountAt = left / 2;
    }
    countedTo = last;
    return left;
  }
}
