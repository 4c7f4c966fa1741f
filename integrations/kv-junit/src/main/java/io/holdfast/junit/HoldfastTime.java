package io.holdfast.junit;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;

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

  HoldfastTime(TestScheduler scheduler, HoldfastProcess own) {
    this.scheduler = scheduler;
    this.own = own;
  }

  /**
   * Advances the clock and runs everything that becomes due, such as lease renewals, key expiry and
   * timeouts.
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
   * its locks. Every {@link HoldfastProcess} keeps running.
   *
   * @param time the length of the pause
   * @throws InterruptedException if interrupted while waiting
   */
  public void pause(Duration time) throws InterruptedException {
    own.pause();
    try {
      scheduler.advance(time);
    } finally {
      own.resume();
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
}
