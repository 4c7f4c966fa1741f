package io.holdfast.net.server.internal;

import io.holdfast.net.server.internal.connection.ConnectionEvents;
import java.util.function.IntSupplier;

/** Receives server events for metrics. Implementations must be thread-safe and must not block. */
interface ServerListener extends ConnectionEvents {
  /** A listener that ignores all events. */
  ServerListener NONE = new ServerListener() {};

  /** The sources of the server's gauges. */
  record Counts(IntSupplier connections, IntSupplier subscriptions, IntSupplier consumers) {}

  /** Called when the server starts accepting connections. */
  default void opened(Counts counts) {}

  /** Called when the server has closed. */
  default void closed() {}
}
