package io.holdfast.kv.internal.engine.state;

import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * A binary heap ordered by (deadline, revision). Entries removed before their deadline are deleted
 * lazily. The heap is rebuilt when more than half are stale, which bounds its size.
 */
final class DeadlineQueue {
  private static final int SLACK = 1024;

  private final LongPredicate retained;
  private long[] deadlines = new long[16];
  private long[] revisions = new long[16];
  private int size;
  private int stale;

  /** Creates a queue that uses {@code retained} to detect stale revisions. */
  DeadlineQueue(LongPredicate retained) {
    this.retained = retained;
  }

  void add(long deadlineNanos, long revision) {
    if (size == deadlines.length) {
      deadlines = Arrays.copyOf(deadlines, size * 2);
      revisions = Arrays.copyOf(revisions, size * 2);
    }
    int at = size++;
    while (at > 0) {
      int parent = (at - 1) >>> 1;
      if (!isBefore(deadlineNanos, revision, parent)) {
        break;
      }
      move(parent, at);
      at = parent;
    }
    set(at, deadlineNanos, revision);
  }

  /** Records that one queued entry has become stale. */
  void recordRemoval() {
    stale++;
    if (stale > size / 2 + SLACK) {
      rebuild();
    }
  }

  /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if empty. */
  long earliest() {
    dropStale();
    return size == 0 ? Long.MAX_VALUE : deadlines[0];
  }

  /** Returns the revision with the earliest deadline. The queue must not be empty. */
  long revision() {
    return revisions[0];
  }

  /** Gives the first revision a later deadline. The queue must not be empty. */
  void postponeFirst(long deadlineNanos) {
    siftDown(0, deadlineNanos, revisions[0]);
  }

  private void dropStale() {
    while (size > 0 && !retained.test(revisions[0])) {
      stale = Math.max(0, stale - 1);
      removeFirst();
    }
  }

  private void removeFirst() {
    size--;
    siftDown(0, deadlines[size], revisions[size]);
  }

  private void siftDown(int from, long deadline, long revision) {
    int at = from;
    while (2 * at + 1 < size) {
      int child = 2 * at + 1;
      if (child + 1 < size && isBefore(deadlines[child + 1], revisions[child + 1], child)) {
        child++;
      }
      if (!isBefore(deadlines[child], revisions[child], deadline, revision)) {
        break;
      }
      move(child, at);
      at = child;
    }
    set(at, deadline, revision);
  }

  private void rebuild() {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (retained.test(revisions[i])) {
        set(kept++, deadlines[i], revisions[i]);
      }
    }
    size = kept;
    stale = 0;
    for (int i = size / 2 - 1; i >= 0; i--) {
      siftDown(i, deadlines[i], revisions[i]);
    }
  }

  private boolean isBefore(long deadline, long revision, int other) {
    return isBefore(deadline, revision, deadlines[other], revisions[other]);
  }

  private static boolean isBefore(
      long deadline, long revision, long otherDeadline, long otherRevision) {
    return deadline < otherDeadline || (deadline == otherDeadline && revision < otherRevision);
  }

  private void move(int from, int to) {
    set(to, deadlines[from], revisions[from]);
  }

  private void set(int at, long deadline, long revision) {
    deadlines[at] = deadline;
    revisions[at] = revision;
  }
}
