package io.holdfast.schedule.internal.model;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.schedule.Run;
import java.util.concurrent.CompletionStage;

/** A handle to running work. Thread-safe. */
public interface RunningWork {
  /** Starts work without blocking. */
  @FunctionalInterface
  interface Starter {
    /** Starts the work for {@code run}, with threads and time from {@code scheduler}. */
    RunningWork start(Scheduler scheduler, Run run, RunAuthority authority);
  }

  /** Returns a stage that completes when the work has stopped, exceptionally if it failed. */
  CompletionStage<Void> ended();

  /** Requests that the work stop. Idempotent. */
  void interrupt();
}
