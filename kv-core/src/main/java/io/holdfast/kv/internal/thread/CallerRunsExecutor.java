package io.holdfast.kv.internal.thread;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks on {@code threads}, or on the calling thread if they are rejected. Pending futures
 * therefore still complete after a scheduler has closed. Thread-safe.
 */
public record CallerRunsExecutor(Executor threads) implements Executor {
  @Override
  public void execute(Runnable task) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException closed) {
      task.run();
    }
  }
}
