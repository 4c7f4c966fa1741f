package io.holdfast.election.internal.partition;

import io.holdfast.locks.LossReason;

/** Receives the events of one set for metrics. Must be thread-safe and must not block or throw. */
interface WorkerListener {
  /** Ignores all events. */
  WorkerListener NONE = new WorkerListener() {};

  default void started(Worker worker) {}

  default void closed(Worker worker) {}

  default void acquired() {}

  default void lost(LossReason reason) {}

  default void taskFailed() {}

  /** Called when the client closes. */
  default void close() {}
}
