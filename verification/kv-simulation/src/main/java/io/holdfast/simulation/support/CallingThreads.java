package io.holdfast.simulation.support;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;

/**
 * A scheduler that runs tasks on the calling thread and never fires timers, for concurrency tests
 * in which only the actors may run.
 */
public final class CallingThreads implements Scheduler {
  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return () -> {};
  }
}
