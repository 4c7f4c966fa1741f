package io.holdfast.shedlock;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;

/**
 * A restartable timeout. If expiry and a restart race, exactly one wins. Thread-safe: guarded by
 * this object, which is not locked while the action runs.
 */
final class TimeLimit {
  private final Scheduler scheduler;
  private final Clock clock;
  private final Runnable end;
  private Scheduler.Cancellation timer = () -> {};
  private long endNanos;
  private boolean over;

  private TimeLimit(Scheduler scheduler, Runnable end) {
    this.scheduler = scheduler;
    this.clock = scheduler.clock();
    this.end = end;
  }

  /**
   * Starts a timeout.
   *
   * @param end the action, run at most once on a scheduler thread
   */
  static TimeLimit begin(Scheduler scheduler, Duration timeout, Runnable end) {
    var limit = new TimeLimit(scheduler, end);
    limit.schedule(timeout);
    return limit;
  }

  /** Restarts the timeout. Returns false if it has already expired or been cancelled. */
  synchronized boolean restart(Duration timeout) {
    if (over || isPast()) {
      return false;
    }
    schedule(timeout);
    return true;
  }

  /** Cancels the timeout permanently. */
  synchronized void cancel() {
    over = true;
    timer.cancel();
  }

  /**
   * Runs the action if the deadline has passed. A timer that was cancelled too late has no effect.
   */
  void expireIfDue() {
    if (endsNow()) {
      end.run();
    }
  }

  private synchronized void schedule(Duration timeout) {
    timer.cancel();
    endNanos = clock.nanos() + timeout.toNanos();
    timer = scheduler.schedule(timeout, this::expireIfDue);
  }

  private synchronized boolean endsNow() {
    if (over || !isPast()) {
      return false;
    }
    over = true;
    return true;
  }

  private boolean isPast() {
    return clock.nanos() - endNanos >= 0;
  }
}
