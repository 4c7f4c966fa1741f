package io.holdfast.net.server.internal.connection;

/** Receives subscription changes on an event loop, after they take effect. Must not block. */
public interface InterestListener {
  /** Called when a subscription to {@code pattern} is added or removed. */
  void interestChanged(String pattern);
}
