package io.holdfast.cli.bench.target;

import java.util.function.Consumer;

/**
 * One connection through a server's standard client library. Thread-safe. Calls block until the
 * reply or the client's timeout. Keys contain letters, digits, dots and dashes.
 */
public interface BenchClient extends AutoCloseable {
  /** Writes a key unconditionally. */
  void put(String key, byte[] value) throws Exception;

  /** Reads a key at the strongest consistency that the client offers. */
  void get(String key) throws Exception;

  /**
   * Increments a decimal counter with a read and a compare-and-set.
   *
   * @return false if another write got there first
   */
  boolean increment(String key) throws Exception;

  /** Writes a key only if it does not exist. */
  void create(String key, byte[] value) throws Exception;

  /** Deletes a key. */
  void delete(String key) throws Exception;

  /** Returns a handle, for one caller, to the kind of lock commonly used with this server. */
  BenchLock lock(String name) throws Exception;

  /**
   * Returns an election adapted as a lock: acquire campaigns and release resigns. Falls back to a
   * plain lock if the client has no elections.
   */
  default BenchLock leadership(String name) throws Exception {
    return lock(name);
  }

  /**
   * Passes the key of every future change to {@code listener}.
   *
   * @return a handle that stops the watch
   */
  AutoCloseable watch(Consumer<String> listener) throws Exception;

  @Override
  void close();
}
