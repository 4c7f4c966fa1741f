package io.holdfast.kv.internal;

import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stops application code by interrupting its thread. The interrupt is delivered only between {@link
 * #enter} and {@link #exit}, so it never reaches the thread's next task. Thread-safe.
 */
public final class InterruptibleTask {
  private final Scheduler scheduler;
  private final Duration grace;
  private final Consumer<Throwable> onOverrun;
  private @Nullable Thread worker;
  private boolean stopped;
  private boolean ownsInterrupt;
  private Scheduler.Cancellation overrunCheck = () -> {};

  /**
   * Creates the state of one task.
   *
   * @param onOverrun receives the task's stack trace if it still runs {@code grace} after an
   *     interrupt
   */
  public InterruptibleTask(Scheduler scheduler, Duration grace, Consumer<Throwable> onOverrun) {
    this.scheduler = scheduler;
    this.grace = grace;
    this.onOverrun = onOverrun;
  }

  /** Starts a run on this thread, which is interrupted immediately if the task was stopped. */
  public synchronized void enter() {
    worker = Thread.currentThread();
    if (stopped) {
      interrupt(worker);
    }
  }

  /** Starts a run on this thread unless the task was stopped, and returns whether it started. */
  public synchronized boolean tryEnter() {
    if (!stopped) {
      enter();
    }
    return !stopped;
  }

  /**
   * Ends the run, clears an interrupt sent by {@link #stop}, and returns whether it was stopped.
   */
  public synchronized boolean exit() {
    worker = null;
    overrunCheck.cancel();
    if (ownsInterrupt) {
      ownsInterrupt = false;
      Thread.interrupted();
    }
    return stopped;
  }

  /** Stops the task and returns whether it was running. */
  public synchronized boolean stop() {
    stopped = true;
    if (worker != null) {
      interrupt(worker);
    }
    return worker != null;
  }

  /** Returns whether the calling thread is running the task. */
  public synchronized boolean isCurrentThread() {
    return Thread.currentThread() == worker;
  }

  private void interrupt(Thread thread) {
    // An interrupt that was already pending belongs to the application and must survive.
    ownsInterrupt |= !thread.isInterrupted();
    thread.interrupt();
    overrunCheck.cancel();
    overrunCheck = scheduler.schedule(grace, this::reportOverrun);
  }

  private synchronized void reportOverrun() {
    if (worker != null) {
      var stack = new Throwable("stack trace of the running task");
      stack.setStackTrace(worker.getStackTrace());
      onOverrun.accept(stack);
    }
  }
}
