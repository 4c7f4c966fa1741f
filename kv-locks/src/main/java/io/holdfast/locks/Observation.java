package io.holdfast.locks;

/** A subscription to changes of a holder, a leader or a group. Thread-safe. */
public interface Observation extends AutoCloseable {
  /** Stops the observation without waiting for a running callback. Idempotent. */
  @Override
  void close();
}
