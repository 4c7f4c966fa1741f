package io.holdfast.net.connection;

import io.holdfast.net.protocol.ServerFrame;

/** Builds the {@code INFO} frames that describe the server. Thread-safe. */
public interface Greeting {
  /** Returns the {@code INFO} frame for one client. */
  ServerFrame.Info frame(Hello hello);
}
