package io.holdfast.raft.internal.write;

import io.holdfast.kv.internal.engine.log.Sender;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The queue of commands waiting to be batched. It is FIFO, except that {@linkplain
 * Submission#priority priority} commands pass those that do not fit into the next batch. They never
 * pass a write of their own client to the same key (guarantee G51). They get up to half of a batch,
 * and one client gets half of the capacity that is reserved for them. Guarded by the {@link
 * Batcher}.
 */
final class OpenBatch {
  private final Deque<Submission> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private int urgent;
  private long urgentBytes;
  private int patient;

  /** A command to place at the end of the next batch. */
  private @Nullable Submission last;

  void add(Submission submission) {
    waiting.add(submission);
    count(submission, 1);
  }

  /** Returns submissions to the front of the queue, preserving their order. */
  void addFirst(List<Submission> submissions) {
    for (int i = submissions.size() - 1; i >= 0; i--) {
      waiting.addFirst(submissions.get(i));
      count(submissions.get(i), 1);
    }
  }

  private void count(Submission submission, int sign) {
    waitingBytes += sign * submission.bytes();
    patient += submission.mayWait() ? sign : 0;
    if (submission.priority()) {
      urgent += sign;
      urgentBytes += sign * submission.bytes();
    }
  }

  /** Removes and returns overdue submissions, oldest first. */
  Batch takeOverdue(WaitLimit waitLimit) {
    var taken = new ArrayList<Submission>();
    for (Submission first = waiting.peek();
        first != null && waitLimit.isExpired(first.deadline());
        first = waiting.peek()) {
      taken.add(waiting.remove());
    }
    return removed(0, taken);
  }

  /** Removes and returns the newest ordinary submissions, for as long as they would be late. */
  Batch takeLate(QueueDelay delay, WaitLimit waitLimit) {
    var taken = new ArrayList<Submission>();
    var kept = new ArrayDeque<Submission>();
    long bytesAhead = waitingBytes;
    while (!waiting.isEmpty()) {
      Submission newest = waiting.removeLast();
      bytesAhead -= newest.bytes();
      long ahead = delay.batchesAhead(newest, waiting.size(), bytesAhead);
      if (newest.isReserved()) {
        kept.addFirst(newest);
      } else if (delay.isLate(ahead, waitLimit.waitedNanos(newest.deadline()))) {
        taken.add(newest);
      } else {
        kept.addFirst(newest);
        break;
      }
    }
    waiting.addAll(kept);
    Collections.reverse(taken);
    return removed(0, taken);
  }

  /** Breaks the chains of {@code failed}, and removes and returns their queued submissions. */
  Batch takeDependent(Batch failed) {
    var broken = new HashSet<Sender>();
    for (Submission each : failed.submissions()) {
      if (each.sender().isChain() && broken.add(each.sender())) {
        each.sender().failed(false);
      }
    }
    return broken.isEmpty() ? Batch.EMPTY : takeAll(each -> broken.contains(each.sender()));
  }

  private Batch takeAll(Predicate<Submission> which) {
    List<Submission> taken = waiting.stream().filter(which).toList();
    waiting.removeIf(which);
    return removed(0, taken);
  }

  int size() {
    return waiting.size();
  }

  /** See {@link Batch#callers}. */
  int callers() {
    return waiting.size() - patient;
  }

  long bytes() {
    return waitingBytes;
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

  /**
   * Removes a batch within the count and size limits, plus the trailing command if any. Up to half
   * of the room is kept for priority commands, and the batch is in order of arrival.
   */
  Batch take(long term, int atMost, long enoughBytes) {
    var taken = new ArrayList<Submission>(Math.min(waiting.size(), atMost) + 1);
    var kept = new Room(Math.min(urgent, atMost / 2), Math.min(urgentBytes, enoughBytes / 2));
    var rest = new Room(atMost - kept.commands, enoughBytes - kept.bytes);
    while (!waiting.isEmpty() && rest.isLeft()) {
      Submission submission = waiting.remove();
      (submission.priority() && kept.isLeft() ? kept : rest).use(submission);
      taken.add(submission);
    }
    var passed = new ArrayDeque<Submission>(0);
    var passedKeys = new HashSet<Submission.Target>();
    while (!waiting.isEmpty() && kept.isLeft()) {
      Submission submission = waiting.remove();
      List<Submission.Target> keys = submission.lockKeys();
      if (submission.priority() && Collections.disjoint(passedKeys, keys)) {
        kept.use(submission);
        taken.add(submission);
      } else {
        passed.push(submission);
        passedKeys.addAll(keys);
      }
    }
    passed.forEach(waiting::addFirst);
    if (last != null) {
      count(last, 1);
      taken.add(last);
      last = null;
    }
    return removed(term, taken);
  }

  private Batch removed(long term, List<Submission> taken) {
    long before = waitingBytes;
    for (Submission submission : taken) {
      count(submission, -1);
    }
    return new Batch(term, taken, before - waitingBytes);
  }

  /** The remaining share of a batch. The last command may exceed its size. */
  private static final class Room {
    private int commands;
    private long bytes;

    Room(int commands, long bytes) {
      this.commands = commands;
      this.bytes = bytes;
    }

    boolean isLeft() {
      return commands > 0 && bytes > 0;
    }

    void use(Submission submission) {
      commands--;
      bytes -= submission.bytes();
    }
  }
}
