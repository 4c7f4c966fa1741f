package io.holdfast.raft.internal.write;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Bounds how long an ordinary command waits for its batch (guarantee G35). The wait is predicted
 * from the batches ahead of it and the recent commit times. What fits into the next batch is always
 * accepted, so the disk stays busy however slow it is. If commits slow down, the newest commands
 * that would wait more than {@link #MAX_TOTAL} are refused too. Commands of up to 4 KiB may wait
 * one batch longer, so that large values cannot crowd them out. Guarded by the {@link Batcher}.
 */
final class QueueDelay {
  /** With its own commit, a write then ends within the 2 s that NATS clients commonly wait. */
  static final Duration MAX_PREDICTED = Duration.ofSeconds(1);

  /** Applies to commands that were accepted before the commits slowed down. */
  static final Duration MAX_TOTAL = MAX_PREDICTED.multipliedBy(2);

  private final BatchLimits limits;
  private final long[] commitNanos = new long[3];
  private int next;

  QueueDelay(BatchLimits limits) {
    this.limits = limits;
  }

  /** Records how long a batch took from dispatch to commit. */
  void committed(long nanos) {
    commitNanos[next] = nanos;
    next = (next + 1) % commitNanos.length;
  }

  /** Returns the number of full batches that {@code submission} is charged for waiting behind. */
  long batchesAhead(Submission submission, int commands, long bytes) {
    long byBytes = bytes / limits.batchBytes();
    // Otherwise large values would keep the queue at its limit and crowd out small ones.
    return Math.max(
        commands / limits.batchCommands(), submission.isSmall() ? byBytes - 1 : byBytes);
  }

  /**
   * Returns the rejection of a new command, or null.
   *
   * @param stalledNanos the age of the oldest uncommitted batch
   */
  @Nullable OverloadedException refusal(long batchesAhead, long stalledNanos) {
    long wait = batchesAhead * interval() + Math.max(interval(), stalledNanos);
    return batchesAhead > 0 && wait > MAX_PREDICTED.toNanos() ? overloaded() : null;
  }

  /** Returns whether a queued command will not be dispatched in time. */
  boolean isLate(long batchesAhead, long waitedNanos) {
    return batchesAhead > 0 && waitedNanos + batchesAhead * interval() > MAX_TOTAL.toNanos();
  }

  /** Returns whether a batch of this age should have been committed long ago. */
  boolean isStalled(long ageNanos) {
    return ageNanos > 2 * interval();
  }

  static OverloadedException overloaded() {
    return new OverloadedException(
        "too many pending writes: this one would wait more than "
            + DurationText.display(MAX_PREDICTED)
            + " for the disk; nothing was written, try again or write less at a time");
  }

  /** Returns the time between batches. The median ignores a single pause or election. */
  private long interval() {
    long a = commitNanos[0];
    long b = commitNanos[1];
    long median = Math.max(Math.min(a, b), Math.min(Math.max(a, b), commitNanos[2]));
    return median / limits.batchesUnderWay();
  }
}
