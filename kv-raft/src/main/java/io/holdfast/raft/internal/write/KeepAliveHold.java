package io.holdfast.raft.internal.write;

import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;

/**
 * Keeps a batch open while it has only keep-alives that can wait, so that any number of idle
 * holders cause a few log entries a second. Guarded by the {@link Batcher}.
 */
final class KeepAliveHold {
  static final Duration MAX_HOLD = Duration.ofMillis(250);

  /** Far less than the sixth of a TTL after which a client doubts its server. */
  private static final int HOLDS_PER_TTL = 40;

  private final Scheduler timer;
  private final Runnable onTimeout;
  private boolean holding;
  private long untilNanos;

  /** When the latest timer fires. None is cancelled, as a busy log would do so for each entry. */
  private long timerNanos;

  KeepAliveHold(Scheduler timer, Runnable onTimeout) {
    this.timer = timer;
    this.onTimeout = onTimeout;
    this.timerNanos = timer.clock().nanos();
  }

  /** Counts a command's hold from now, so that none is left after an election. */
  void added(Submission submission) {
    if (submission.mayWait() && submission.command() instanceof Command.KeepAlive keepAlive) {
      long ttl = LeaseKeeper.Renewal.shortestTtl(keepAlive.renewals()).toNanos();
      long until = timer.clock().nanos() + Math.min(MAX_HOLD.toNanos(), ttl / HOLDS_PER_TTL);
      if (!holding || until - untilNanos < 0) {
        untilNanos = until;
      }
      holding = true;
    }
  }

  /** Ends the hold of the commands that were added so far. */
  void end() {
    holding = false;
  }

  /** Returns whether the queued commands should wait for more, and if so starts the timer. */
  boolean shouldWait(OpenBatch open) {
    if (!holding || open.callers() > 0 || open.hasLast()) {
      return false;
    }
    long now = timer.clock().nanos();
    if (untilNanos - now <= 0) {
      return false;
    }
    if (timerNanos - now <= 0 || untilNanos - timerNanos < 0) {
      timer.schedule(Duration.ofNanos(untilNanos - now), onTimeout);
      timerNanos = untilNanos;
    }
    return true;
  }
}
