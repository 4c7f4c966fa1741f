package io.holdfast.cli.demo;

/** An event from a worker process. One thread handles all events in arrival order. */
sealed interface DemoEvent {
  /** A worker's report, received at {@code nanos} on this process's monotonic clock. */
  record Reported(DemoWorker worker, WorkerReport report, long nanos) implements DemoEvent {}

  /** A worker has exited and all its output has been read. */
  record Ended(DemoWorker worker, int exitStatus) implements DemoEvent {}
}
