package io.holdfast.bench.target;

/** One caller's handle to a lock. */
public interface BenchLock {
  /** Acquires the lock, waiting up to 30 seconds. */
  void acquire() throws Exception;

  /** Releases the lock and waits for the server's confirmation. */
  void release() throws Exception;
}
