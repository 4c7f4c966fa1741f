package io.holdfast.junit;

import io.holdfast.junit.internal.TestScheduler;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;

/**
 * Controls the clock of a test's store and locks. The clock runs at normal speed, and the test can
 * advance it instantly. Thread-safe.
 *
 * <p>Use it as a {@link Scheduler} to put other components on the same clock and in the same
 * simulated process: {@code Locks.on(store, LocksOptions.on(time))}. For a second process, use
 * {@link HoldfastProcess}. The test's own threads run in real time.
 */
public final class HoldfastTime implements Scheduler {
  private final TestScheduler scheduler;
  private final HoldfastProcess own;

  /** The test's own process and, in a Spring test, that of the beans. */
  private final List<HoldfastProcess> pausable;

  HoldfastTime(TestScheduler scheduler, HoldfastProcess own, List<HoldfastProcess> pausable) {
    this.pausable = pausable;
    this.scheduler = scheduler;
    this.own = own;
  }

  /**
   * Advances the clock and runs everything that becomes due, such as lease renewals, key expiry and
   * timeouts.
   *
   * <p>Idle time is skipped, so days pass quickly. Jobs and the timers that you schedule here run
   * on time, and leases stay alive. Holdfast's own timers of up to 90 seconds, such as the idle
   * pause of a partition's task, run once for a whole skip. Nothing is skipped while a key has a
   * longer TTL than that, or a process is suspended.
   *
   * <p>A message ID in its bucket's duplicate window also prevents a skip. The clock waits up to 1
   * s for a task that is blocked, and 10 s for one that computes.
   *
   * @param time how far to advance
   * @throws InterruptedException if interrupted while waiting
   */
  public void advance(Duration time) throws InterruptedException {
    scheduler.advance(time);
  }

  /**
   * Advances the clock while the test's process is paused, like a long garbage collection. Its
   * leases are not renewed, so a pause longer than the lease TTL (10 seconds by default) loses all
   * its locks. Every {@link HoldfastProcess} keeps running. In a Spring test, Holdfast's beans are
   * paused too.
   *
   * @param time the length of the pause
   * @throws InterruptedException if interrupted while waiting
   */
  public void pause(Duration time) throws InterruptedException {
    pausable.forEach(HoldfastProcess::pause);
    try {
      scheduler.advance(time);
    } finally {
      pausable.forEach(HoldfastProcess::wake);
      scheduler.advance(Duration.ZERO);
    }
  }

  @Override
  public Clock clock() {
    return own.clock();
  }

  @Override
  public void execute(Runnable task) {
    own.execute(task);
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return own.schedule(delay, task);
  }

  @Override
  public Cancellation repeat(Duration period, Runnable task) {
    return own.repeat(period, task);
  }
}
