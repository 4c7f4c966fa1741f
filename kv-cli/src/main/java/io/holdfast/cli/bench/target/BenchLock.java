package io.holdfast.cli.bench.target;

import java.time.Duration;

/** One caller's handle to a lock. */
public interface BenchLock {
  /** Acquires the lock, waiting up to 30 seconds. */
  void acquire() throws Exception;

  /** Acquires the lock, or returns false after {@code timeout} and leaves no waiter behind. */
  default boolean tryAcquire(Duration timeout) throws Exception {
    throw new UnsupportedOperationException("this lock has no timeout");
  }

  /** Releases the lock and waits for the server's confirmation. */
  void release() throws Exception;
}
