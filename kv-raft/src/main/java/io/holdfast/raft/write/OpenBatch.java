package io.holdfast.raft.write;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The FIFO queue of commands waiting to be batched. Guarded by the {@link Batcher}. */
final class OpenBatch {
  private final Deque<Submission> waiting = new ArrayDeque<>();
  private long waitingBytes;

  /** A command to place at the end of the next batch. */
  private @Nullable Submission last;

  void add(Submission submission) {
    waiting.add(submission);
    waitingBytes += submission.bytes();
  }

  /** Returns submissions to the front of the queue, preserving their order. */
  void addFirst(List<Submission> submissions) {
    for (int i = submissions.size() - 1; i >= 0; i--) {
      waiting.addFirst(submissions.get(i));
      waitingBytes += submissions.get(i).bytes();
    }
  }

  /** Removes and returns overdue submissions, oldest first. */
  Batch takeOverdue(WaitLimit waitLimit) {
    var taken = new ArrayList<Submission>();
    long bytes = 0;
    for (Submission first = waiting.peek();
        first != null && waitLimit.isExpired(first.deadline());
        first = waiting.peek()) {
      taken.add(waiting.remove());
      bytes += first.bytes();
    }
    waitingBytes -= bytes;
    return new Batch(0, taken, bytes);
  }

  int size() {
    return waiting.size();
  }

  /** Returns whether the queued commands fill a batch. */
  boolean fills(BatchLimits limits) {
    return waiting.size() >= limits.batchCommands() || waitingBytes >= limits.batchBytes();
  }

  boolean hasLast() {
    return last != null;
  }

  void addLast(Submission submission) {
    last = submission;
  }

  boolean isEmpty() {
    return waiting.isEmpty() && last == null;
  }

  /** Removes a batch within the count and size limits, plus the trailing command if any. */
  Batch take(long term, int atMost, long enoughBytes) {
    var taken = new ArrayList<Submission>(Math.min(waiting.size(), atMost) + 1);
    long bytes = 0;
    while (!waiting.isEmpty() && taken.size() < atMost && bytes < enoughBytes) {
      Submission submission = waiting.remove();
      taken.add(submission);
      bytes += submission.bytes();
    }
    waitingBytes -= bytes;
    if (last != null) {
      taken.add(last);
      bytes += last.bytes();
      last = null;
    }
    return new Batch(term, taken, bytes);
  }
}
