package io.holdfast.cli.agent;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs tasks and timers on the listener's thread, which owns all of the agent's state. */
final class Loop implements Executor {
  private static final Log log = Log.of(Loop.class);

  private final Scheduler scheduler;
  private volatile @Nullable Executor thread;

  Loop(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void runOn(Executor listener) {
    thread = listener;
  }

  long nanos() {
    return scheduler.clock().nanos();
  }

  @Override
  public void execute(Runnable task) {
    try {
      Objects.requireNonNull(thread).execute(task);
    } catch (RejectedExecutionException stopped) {
      log.debug("Dropped a task because the agent has stopped", stopped);
    }
  }

  /** A task that is already due may still run after it is cancelled. */
  Scheduler.Cancellation after(Duration delay, Runnable task) {
    return scheduler.schedule(delay.isNegative() ? Duration.ZERO : delay, () -> execute(task));
  }
}
