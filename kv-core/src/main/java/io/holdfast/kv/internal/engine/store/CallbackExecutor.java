package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.internal.logging.Log;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock-free executor for user callbacks. A burst of tasks shares a few threads, yet a blocking
 * task never delays the others.
 *
 * <p>Invariant: while a task is queued, either a thread is {@link #starting} or a running thread
 * will check the queue before its next task. A thread therefore starts a successor before running a
 * task that has others behind it.
 */
final class CallbackExecutor implements Executor {
  private static final Log log = Log.of(CallbackExecutor.class);

  private final Executor threads;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean starting = new AtomicBoolean();

  CallbackExecutor(Executor threads) {
    this.threads = threads;
  }

  /**
   * Runs {@code task} on another thread, or inline after shutdown because a caller may be waiting
   * for it.
   */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!isStarted()) {
      drain();
    }
  }

  /** Starts a thread for tasks that an error has left without one. */
  void resume() {
    if (!tasks.isEmpty() && !isStarted()) {
      drain();
    }
  }

  /** Ensures that a thread is starting. Returns false after shutdown. */
  private boolean isStarted() {
    if (!starting.compareAndSet(false, true)) {
      return true;
    }
    try {
      threads.execute(this::begin);
      return true;
    } catch (RejectedExecutionException closed) {
      starting.set(false);
      return false;
    } catch (Error outOfMemory) {
      // The next task, or resume(), tries again.
      starting.set(false);
      return true;
    }
  }

  private void begin() {
    starting.set(false);
    drain();
  }

  private void drain() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      if (!tasks.isEmpty() && !isStarted()) {
        log.debug("The callback executor is closed; running the remaining callbacks inline");
      }
      run(task);
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      log.error("A callback failed; continuing with the next one", e);
    }
  }
}
