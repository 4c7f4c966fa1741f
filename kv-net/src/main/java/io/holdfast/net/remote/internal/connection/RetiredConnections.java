package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.Durations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Connections that stay open only for the replies that are on their way. Confined to the pool's
 * mailbox.
 */
final class RetiredConnections {
  /** With the limits on calls and silence, this keeps a request within the duplicate window. */
  private static final Duration MAX_TIME = Duration.ofSeconds(10);

  private static final int MAX_CONNECTIONS = 4;

  private final PoolContext<?> context;
  private final Deque<ServerConnection> connections = new ArrayDeque<>();

  RetiredConnections(PoolContext<?> context) {
    this.context = context;
  }

  void add(ServerConnection connection) {
    connections.add(connection);
    if (connections.size() > MAX_CONNECTIONS) {
      connections.remove().abort();
    }
    context.after(
        Durations.min(context.options().requestTimeout(), MAX_TIME),
        () -> {
          connections.remove(connection);
          connection.abort();
        });
  }

  void abortAll() {
    connections.forEach(ServerConnection::abort);
    connections.clear();
  }
}
