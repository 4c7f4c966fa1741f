package io.holdfast.config;

/** The registration of a listener. Thread-safe. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {
  /** Removes the listener. A call that is already queued may still be delivered. Idempotent. */
  @Override
  void close();
}
