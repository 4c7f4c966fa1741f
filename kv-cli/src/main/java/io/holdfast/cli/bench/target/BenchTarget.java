package io.holdfast.cli.bench.target;

import java.util.List;

/**
 * A running server being benchmarked. Not thread-safe. Client exceptions propagate unwrapped, since
 * only their messages are used.
 */
public interface BenchTarget extends AutoCloseable {
  /** Returns the name used in tables. */
  String name();

  /** Returns the durability of acknowledged writes. */
  Durability durability();

  /** Returns the process ID of each node, or an empty list if unknown. */
  List<Long> pids();

  /**
   * Opens a new connection that is ready for use: to the leader, in a cluster that this process
   * started.
   */
  BenchClient connect() throws Exception;

  /** Returns whether {@link BenchClient#watch} is supported. */
  default boolean watches() {
    return true;
  }

  /** Returns whether {@link #connectQueue} supports this kind of lock. */
  default boolean queues(QueueClient.Kind kind) {
    return false;
  }

  /** Opens a connection for a queue workload. */
  default QueueClient connectQueue(QueueClient.Kind kind) throws Exception {
    throw new UnsupportedOperationException(name() + " has no queue of kind " + kind);
  }

  /** Returns whether {@link QueueClient#enqueue} keeps its timeout and needs no thread. */
  default boolean locksAsynchronously() {
    return false;
  }

  /** Returns the tail of the server's log for error messages, if this process started it. */
  default String logTail() {
    return "";
  }

  /** Sends SIGKILL and waits for the exit. Supported only if this process started the server. */
  default void kill() throws InterruptedException {
    throw new UnsupportedOperationException(
        name() + " cannot be killed: the benchmark did not start it");
  }

  /** Removes the benchmark's data, and stops the server if this process started it. */
  @Override
  void close();
}
