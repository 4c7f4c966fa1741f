package io.holdfast.junit.internal;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler of an in-memory test store. Its clock follows real time and jumps forward in {@link
 * #advance}. Delayed tasks run on the thread that moves the clock and must not block; tasks passed
 * to {@link #execute} get their own thread. Thread-safe: guarded by this object.
 */
public final class TestScheduler implements Scheduler, AutoCloseable {
  /** The name of this scheduler's threads. */
  static final String THREADS = "holdfast-test";

  private static final Duration TICK = Duration.ofMillis(1);

  /** Caps each automatic step, so that a stalled machine does not expire a test's locks. */
  private static final Duration MAX_STEP = Duration.ofSeconds(1);

  private final VirtualScheduler timers = new VirtualScheduler(1);
  private final IdleSkips skips = new IdleSkips(timers);
  private final BooleanSupplier maySkip;
  private final TestThreads threads = new TestThreads();
  private boolean closed;

  /** The thread in {@link #advance}, which alone moves the clock meanwhile. */
  private volatile @Nullable Thread advancing;

  private TestScheduler(BooleanSupplier maySkip) {
    this.maySkip = maySkip;
    timers.setWallTime(Instant.now());
  }

  /** Starts the clock, which skips idle time only while {@code maySkip} allows it. */
  public static TestScheduler start(BooleanSupplier maySkip) {
    var started = new TestScheduler(maySkip);
    DaemonThreads.create(THREADS, started::run).start();
    return started;
  }

  @Override
  public Clock clock() {
    return timers.clock();
  }

  @Override
  public void execute(Runnable task) {
    threads.execute(task);
  }

  /** Runs a task that never blocks. An advance runs so many that it spares them a thread. */
  public void executeBrief(Runnable task) {
    if (Thread.currentThread().equals(advancing)) {
      task.run();
    } else {
      execute(task);
    }
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return skips.kept(delay, task, timers.schedule(delay, task));
  }

  public IdleSkips skips() {
    return skips;
  }

  /** Returns a scheduler for a simulated process that can be paused. Its tasks must not block. */
  public ClientScheduler process(String name) {
    return timers.client(name);
  }

  /**
   * Advances the clock one timer at a time, letting the resulting tasks finish after each. Skips
   * the time in which only Holdfast's short timers would run.
   */
  public void advance(Duration time) throws InterruptedException {
    takeClock();
    try {
      long end = skips.after(time);
      skips.disturb();
      do {
        Duration exact = Durations.min(skips.untilSettled(), until(end));
        if (exact.isZero() && !until(end).isZero()) {
          skipTowards(end);
        }
        if (timers.runUntil(threads::interruptedBeforeIdle, exact)) {
          throw new InterruptedException(
              "interrupted while advancing the clock by " + DurationText.display(time));
        }
      } while (!until(end).isZero());
    } finally {
      releaseClock();
    }
  }

  private synchronized void takeClock() throws InterruptedException {
    while (advancing != null) {
      wait();
    }
    advancing = Thread.currentThread();
  }

  private synchronized void releaseClock() {
    advancing = null;
    notifyAll();
  }

  private void skipTowards(long endNanos) {
    if (maySkip.getAsBoolean()) {
      skips.skip(endNanos);
    }
    skips.disturb();
  }

  private Duration until(long nanos) {
    return Duration.ofNanos(nanos - clock().nanos());
  }

  private synchronized void run() {
    long last = System.nanoTime();
    while (!closed) {
      try {
        wait(TICK.toMillis());
      } catch (InterruptedException interrupted) {
        return;
      }
      long now = System.nanoTime();
      if (advancing == null) {
        timers.advance(Duration.ofNanos(Math.min(now - last, MAX_STEP.toNanos())));
      }
      last = now;
    }
  }

  /** Stops the clock. Running tasks continue. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
    threads.shutdown();
  }
}
