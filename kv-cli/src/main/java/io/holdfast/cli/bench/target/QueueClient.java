package io.holdfast.cli.bench.target;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** One connection whose callers queue for one kind of lock. Called by one thread. */
public interface QueueClient extends AutoCloseable {
  /** The size of the semaphore. */
  int PERMITS = 4;

  /** What the waiters request. */
  enum Kind {
    MUTEX,
    SEMAPHORE,
    READERS
  }

  /** Acquires the mutex, all permits or the write lock. Closing the result releases it. */
  AutoCloseable block(String name, Duration timeout) throws Exception;

  /** Starts a waiter that acquires, runs {@code granted} and releases. Does not block. */
  CompletableFuture<?> enqueue(String name, Duration timeout, Runnable granted);

  /**
   * Returns whether the server has at least {@code count} waiters behind the holder. Must not list
   * them, because this call's traffic is measured too.
   */
  boolean hasWaiters(String name, int count) throws Exception;

  /** Returns the number of leases or sessions lost so far. */
  long leasesLost();

  /** Returns the number of disconnects so far, or empty if the client does not report them. */
  OptionalLong connectionsDropped();

  /** Disconnects and abandons the remaining waiters. */
  @Override
  void close();
}
