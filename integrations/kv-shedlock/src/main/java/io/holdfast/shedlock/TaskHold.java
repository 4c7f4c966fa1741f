package io.holdfast.shedlock;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.hold.HoldWork;
import java.time.Duration;

/**
 * One task's hold on a lock, across all extensions. Thread-safe: mutable state is in the handle,
 * the time limit and one volatile flag.
 */
final class TaskHold {
  private static final Log log = Log.of(TaskHold.class);

  private final MutexHandle held;
  private final MinimumHoldTimes minimumHoldTimes;
  private final TimeLimit limit;
  private volatile boolean unlocked;

  TaskHold(
      MutexHandle held, MinimumHoldTimes minimumHoldTimes, Scheduler scheduler, Duration timeout) {
    this.held = held;
    this.minimumHoldTimes = minimumHoldTimes;
    this.limit = TimeLimit.begin(scheduler, timeout, this::timeUp);
  }

  String name() {
    return held.name();
  }

  FencingToken token() {
    return held.token();
  }

  /** Returns whether the task has called unlock. Losing the lock does not count. */
  boolean unlocked() {
    return unlocked;
  }

  /** Restarts both durations from now. Returns false if the lock is no longer held. */
  boolean extend(Duration timeout, Duration minimum) throws InterruptedException {
    if (!held.held() || !limit.restart(timeout)) {
      return false;
    }
    try {
      minimumHoldTimes.replace(held, minimum);
      return held.held();
    } catch (LockLostException lost) {
      return false;
    }
  }

  /** Makes the lock a plain handle, if it is from the provider that owns {@code times}. */
  void releaseOnClose(MinimumHoldTimes times) {
    if (times == minimumHoldTimes) {
      HoldWork.of(held).end();
    }
  }

  /** Releases the lock, unless it was already lost. */
  void unlock() {
    unlocked = true;
    limit.cancel();
    held.close();
  }

  /**
   * Releases the lock even if it is at risk, since a renewal could otherwise keep it held forever.
   */
  private void timeUp() {
    if (!(held.state() instanceof HoldState.Lost)) {
      log.warn(
          "The task holding lock '{}' (token {}) exceeded lockAtMostFor; releasing the"
              + " lock, so another task may start",
          held.name(),
          held.token());
      var unused = held.releaseAsync();
    }
  }
}
