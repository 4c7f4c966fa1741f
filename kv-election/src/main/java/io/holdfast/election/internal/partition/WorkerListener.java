package io.holdfast.election.internal.partition;

import io.holdfast.locks.LossReason;

/** Receives workers' events for metrics. Must be thread-safe and must not block or throw. */
interface WorkerListener {
  /** Ignores all events. */
  WorkerListener NONE = new WorkerListener() {};

  default void started(Worker worker) {}

  default void closed(Worker worker) {}

  default void acquired(String set) {}

  default void lost(String set, LossReason reason) {}

  default void taskFailed(String set) {}

  /** Called when the client closes. */
  default void close() {}
}
