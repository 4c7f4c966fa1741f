package io.holdfast.cli.bench.target;

import io.holdfast.cli.bench.internal.QueueClient;
import java.util.List;

/**
 * A running server under measurement. Used by one thread at a time. Methods throw what the server's
 * own client throws, since nothing but a message is made of it.
 */
public interface BenchTarget extends AutoCloseable {
  /** Its name in tables. */
  String name();

  /** What an acknowledgement means. */
  Durability durability();

  /** The server's processes, one for each node; empty where they are not known. */
  List<Long> pids();

  /** Another connection with whatever it needs made ready. */
  BenchClient connect() throws Exception;

  /** Whether {@link BenchClient#watch} works. */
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

  /** The end of what its process printed, where this process started it; for messages. */
  default String lastWords() {
    return "";
  }

  /** SIGKILL, waited for. Only where this process started the server. */
  default void kill() throws InterruptedException {
    throw new UnsupportedOperationException(name() + " was not started here");
  }

  /** Removes what was made in it, and ends it where this process started it. */
  @Override
  void close();
}
