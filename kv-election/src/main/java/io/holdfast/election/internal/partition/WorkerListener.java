package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;

/** Receives workers' events for metrics. Must be thread-safe and must not block or throw. */
interface WorkerListener {
  /** Ignores all events. */
  WorkerListener NONE = new WorkerListener() {};

  default void started(Worker worker) {}

  default void closed(Worker worker) {}

  /** Called when the ownership of a partition begins. */
  default void acquired(String set, Leadership term) {}

  default void taskFailed(String set) {}

  /** Called when the client closes. */
  default void close() {}
}
