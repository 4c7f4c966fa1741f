package io.holdfast.net.server.internal.connection;

import io.holdfast.net.server.internal.protocol.ServerFrame;

/** Builds the {@code INFO} frames that describe the server. Thread-safe. */
public interface Greeting {
  /** Returns the {@code INFO} frame for one client. */
  ServerFrame.Info frame(Hello hello);
}
