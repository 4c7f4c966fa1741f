package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs callbacks on the scheduler. After the scheduler has closed, runs them on the calling thread
 * so that pending futures still complete. Thread-safe.
 */
public record CallbackExecutor(Scheduler scheduler) implements Executor {
  @Override
  public void execute(Runnable task) {
    try {
      scheduler.execute(task);
    } catch (RejectedExecutionException closed) {
      task.run();
    }
  }
}
