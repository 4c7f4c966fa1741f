package io.holdfast.kv.time;

import io.holdfast.kv.internal.logging.HandOff;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.internal.thread.GrowingPool;
import io.holdfast.kv.internal.thread.Offer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A real-time scheduler with one timer thread that dispatches tasks to an executor. If the executor
 * is full, or there is no thread or memory, dispatch is retried until it succeeds or the scheduler
 * closes. Thread-safe.
 */
public final class ThreadScheduler implements Scheduler, AutoCloseable {
  /** The delay before resubmitting a rejected task. */
  static final Duration RETRY_DELAY = Duration.ofMillis(10);

  private final TimerThread timer;
  private final Executor callbacks;
  private final AutoCloseable ownedCallbacks;
  private final AtomicBoolean closed = new AtomicBoolean();

  private ThreadScheduler(String name, Executor callbacks, AutoCloseable ownedCallbacks) {
    this.callbacks = callbacks;
    this.ownedCallbacks = ownedCallbacks;
    this.timer = new TimerThread(DaemonThreads.named(name + "-timer"), callbacks);
    // Start eagerly, because thread creation may fail later.
    timer.start();
    HandOff.retain();
  }

  /**
   * Creates a scheduler with its own pool of daemon threads, which grows on demand and releases
   * threads idle for a minute.
   *
   * @param name the thread name prefix
   * @return the scheduler
   */
  public static ThreadScheduler create(String name) {
    ExecutorService pool = new GrowingPool(DaemonThreads.numbered(name + "-callback"));
    return new ThreadScheduler(name, pool, pool::shutdown);
  }

  /**
   * Creates a scheduler on an existing executor.
   *
   * @param name the name prefix of the timer thread
   * @param callbacks runs the tasks; the caller remains responsible for closing it
   * @return the scheduler
   */
  public static ThreadScheduler on(String name, Executor callbacks) {
    return new ThreadScheduler(name, callbacks, () -> {});
  }

  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public void execute(Runnable task) {
    try {
      Offer.to(callbacks, task);
    } catch (RejectedExecutionException full) {
      if (timer.isClosed()) {
        throw full;
      }
      schedule(RETRY_DELAY, task);
    }
  }

  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return timer.add(delay, Duration.ZERO, task);
  }

  @Override
  public Cancellation repeat(Duration period, Runnable task) {
    return timer.add(period, ChainedTimer.checkPeriod(period), task);
  }

  /** Discards scheduled tasks. Running tasks are not interrupted. */
  @Override
  public void close() {
    timer.close();
    try {
      ownedCallbacks.close();
    } catch (Exception e) {
      throw new IllegalStateException("executor did not shut down", e);
    } finally {
      if (!closed.getAndSet(true)) {
        HandOff.release(ThreadScheduler.class);
      }
    }
  }
}
