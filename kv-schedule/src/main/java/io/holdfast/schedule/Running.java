package io.holdfast.schedule;

import io.holdfast.kv.time.Scheduler;
import java.util.concurrent.CompletionStage;

/** A handle to running work. Thread-safe. */
interface Running {
  /** Starts work without blocking. */
  @FunctionalInterface
  interface Starter {
    /** Starts the work for {@code run}, with threads and time from {@code scheduler}. */
    Running start(Scheduler scheduler, Run run);
  }

  /** Returns a stage that completes when the work has stopped, exceptionally if it failed. */
  CompletionStage<Void> ended();

  /** Requests that the work stop. Idempotent. */
  void interrupt();
}
