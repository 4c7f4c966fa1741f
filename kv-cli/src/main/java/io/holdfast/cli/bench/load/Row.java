package io.holdfast.cli.bench.load;

/**
 * One row of the report: a workload and its concurrency.
 *
 * @param callers the number of concurrent callers, or of watchers for {@link Workload#FAN_OUT}
 * @param connections the number of connections that the callers share
 */
public record Row(Workload workload, int callers, int connections) {
  /** Returns the label used in tables. */
  public String label() {
    return switch (workload) {
      case PUT, GET, COUNTER, CREATE_DELETE, LOCK, CONTENDED_LOCK ->
          workload.label() + ", " + callers + (callers == 1 ? " caller" : " callers");
      case ELECTION -> workload.label() + ", " + callers + " candidates";
      case FAN_OUT -> workload.label() + ", " + callers + " watchers";
      case QUEUE_MUTEX, QUEUE_SEMAPHORE, QUEUE_READERS ->
          workload.label()
              + ", "
              + callers
              + " waiters, "
              + connections
              + (connections == 1 ? " connection" : " connections");
      case RANDOM_ACQUIRE, RANDOM_PUT, RANDOM_GET, RANDOM_WATCH -> workload.label();
      case WATCH, START, OVERLOAD_HOT, OVERLOAD_SEMAPHORE, OVERLOAD_FREE -> workload.label();
    };
  }
}
