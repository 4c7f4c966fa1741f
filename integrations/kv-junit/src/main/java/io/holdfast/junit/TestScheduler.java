package io.holdfast.junit;

import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The scheduler of an in-memory test store. Its clock follows real time and jumps forward in {@link
 * #advance}. Delayed tasks run on the thread that moves the clock and must not block; tasks passed
 * to {@link #execute} get their own thread. Thread-safe: guarded by this object.
 */
final class TestScheduler implements Scheduler, AutoCloseable {
  /** The name of this scheduler's threads. */
  static final String THREADS = "holdfast-test";

  private static final Duration TICK = Duration.ofMillis(1);

  /** Caps each automatic step, so that a stalled machine does not expire a test's locks. */
  private static final Duration MAX_STEP = Duration.ofSeconds(1);

  /** A task that runs longer is assumed to be waiting for the clock to advance. */
  private static final Duration TASK_TIMEOUT = Duration.ofSeconds(1);

  /** The minimum number of polls before a timeout, in case the whole machine was stalled. */
  private static final int MIN_POLLS = 100;

  private final VirtualScheduler timers = new VirtualScheduler(1);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named(THREADS));
  private boolean advancing;
  private boolean closed;

  /**
   * The number of running tasks started in this round. A round ends when waiting for them times
   * out.
   */
  private int running;

  private int round;

  private TestScheduler() {
    timers.setWallTime(Instant.now());
  }

  static TestScheduler start() {
    var started = new TestScheduler();
    DaemonThreads.create(THREADS, started::run).start();
    return started;
  }

  @Override
  public Clock clock() {
    return timers.clock();
  }

  @Override
  public synchronized void execute(Runnable task) {
    int begun = round;
    threads.execute(() -> {
      try {
        task.run();
      } finally {
        ended(begun);
      }
    });
    running++;
  }

  private synchronized void ended(int begun) {
    if (begun == round) {
      running--;
      notifyAll();
    }
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return timers.schedule(delay, task);
  }

  /** Returns a scheduler for a simulated process that can be paused. Its tasks must not block. */
  ClientScheduler process(String name) {
    return timers.client(name);
  }

  /** Advances the clock one timer at a time, letting the resulting tasks finish after each. */
  synchronized void advance(Duration time) throws InterruptedException {
    while (advancing) {
      wait();
    }
    advancing = true;
    try {
      if (timers.runUntil(this::interruptedBeforeIdle, time)) {
        throw new InterruptedException(
            "interrupted while advancing the clock by " + DurationText.display(time));
      }
    } finally {
      advancing = false;
      notifyAll();
    }
  }

  private synchronized boolean interruptedBeforeIdle() {
    long end = System.nanoTime() + TASK_TIMEOUT.toNanos();
    try {
      for (int polls = 0; running > 0; polls++) {
        if (polls < MIN_POLLS || System.nanoTime() - end < 0) {
          wait(TICK.toMillis());
        } else {
          running = 0;
          round++;
        }
      }
      return false;
    } catch (InterruptedException e) {
      return true;
    }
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
      if (!advancing) {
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
