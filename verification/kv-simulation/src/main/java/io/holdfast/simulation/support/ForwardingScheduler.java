package io.holdfast.simulation.support;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;

/**
 * Forwards to another scheduler and its clock, so that a test overrides only what it changes.
 * {@link #repeat} is not forwarded, so that each period passes through {@link #schedule}.
 */
public abstract class ForwardingScheduler implements Scheduler, Clock {
  private final Scheduler target;

  protected ForwardingScheduler(Scheduler target) {
    this.target = target;
  }

  @Override
  public Clock clock() {
    return this;
  }

  @Override
  public long nanos() {
    return target.clock().nanos();
  }

  @Override
  public Instant wallTime() {
    return target.clock().wallTime();
  }

  @Override
  public void execute(Runnable task) {
    target.execute(task);
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return target.schedule(delay, task);
  }
}
