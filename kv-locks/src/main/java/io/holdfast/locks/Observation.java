package io.holdfast.locks;

/** A subscription to changes of a holder or leader. Thread-safe. */
public interface Observation extends AutoCloseable {
  /** Stops the observation without waiting for a running callback. Idempotent. */
  @Override
  void close();
}
