package io.holdfast.raft.internal.write;

import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the next batch should wait for the callers of the previous one. Without a delay,
 * callers that write in a loop split into two groups, each of which waits for the other's commit: a
 * lock's release, for example, would queue behind the previous holder's new ticket.
 *
 * <p>A single caller never waits. Delays that time out use up a budget, so traffic that does not
 * depend on replies is rarely delayed. Guarded by the {@link Batcher}.
 */
final class CommitDelay {
  /** The longest delay. It is also limited to twice the time that the previous batch took. */
  static final Duration MAX_DELAY = Duration.ofMillis(4);

  /**
   * On a slow network the callers return after {@link #MAX_DELAY}, but together. The first of them
   * then waits for a quarter of the commit time, and at most {@link #MAX_DELAY}.
   */
  private static final int COMMIT_FRACTION = 4;

  /**
   * Each batch earns one credit, so delays continue while about three in four succeed, or fewer if
   * commits are slow; see {@link #timeoutCost}.
   */
  private static final int TIMEOUT_COST = 64;

  private static final int SUCCESS_CREDIT = 20;
  private static final int MAX_CREDIT = 8 * TIMEOUT_COST;

  private final Scheduler timer;
  private final Runnable onTimeout;
  private Scheduler.@Nullable Cancellation timeout;
  private @Nullable Batch latest;
  private long sealedNanos;
  private long deadlineNanos;
  private long finishedNanos;
  private long commitNanos;
  private int expected;
  private int previousCallers;
  private int credit;
  private boolean awaitingFirst;

  CommitDelay(Scheduler timer, Runnable onTimeout) {
    this.timer = timer;
    this.onTimeout = onTimeout;
  }

  /** Ends any delay, and records whether it succeeded. */
  void sealed(Batch batch) {
    if (timeout != null) {
      timeout.cancel();
      timeout = null;
      credit += batch.callers() >= expected ? SUCCESS_CREDIT : -timeoutCost();
    }
    credit = Math.min(MAX_CREDIT, credit + 1);
    expected = 0;
    latest = batch;
    sealedNanos = timer.clock().nanos();
  }

  /** A delay that {@link #MAX_DELAY} cuts short costs less in proportion. */
  private int timeoutCost() {
    long max = MAX_DELAY.toNanos();
    return (int) (TIMEOUT_COST * max / Math.max(max, 2 * commitNanos));
  }

  /**
   * Called before the callers of {@code batch} are answered, with the number of commands queued
   * behind it. Only the first call counts.
   */
  void finished(Batch batch, int queued) {
    if (batch != latest) {
      return;
    }
    latest = null;

    if (credit >= 0) {
      finishedNanos = timer.clock().nanos();
      commitNanos = finishedNanos - sealedNanos;
      // Callers that have split into two batches are expected back together.
      expected =
          queued == 0 ? Math.max(batch.callers(), previousCallers) : batch.callers() + queued;
      deadlineNanos = finishedNanos + Math.min(MAX_DELAY.toNanos(), 2 * commitNanos);
      awaitingFirst = queued == 0;
    }
    previousCallers = queued == 0 ? 0 : batch.callers() + queued;
  }

  /**
   * Called when {@code queued} commands have missed {@code batch}, and follow before its commit.
   */
  void overlapped(Batch batch, int queued) {
    if (batch == latest) {
      previousCallers = batch.callers() + queued;
    }
  }

  /**
   * Returns whether the {@code queued} commands should wait for more, and if so starts the timer.
   */
  boolean shouldWait(int queued) {
    if (queued >= expected) {
      return false;
    }
    long now = timer.clock().nanos();
    long left = deadlineNanos - now;
    if (awaitingFirst && now - finishedNanos < 2 * commitNanos) {
      left = Math.max(left, Math.min(MAX_DELAY.toNanos(), commitNanos / COMMIT_FRACTION));
      deadlineNanos = now + left;
    }
    awaitingFirst = false;
    if (left > 0 && timeout == null) {
      timeout = timer.schedule(Duration.ofNanos(left), onTimeout);
    }
    return left > 0;
  }
}
