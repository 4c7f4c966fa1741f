package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps connections to unready nodes open for a moment, at most one for each address, and reports
 * when such a node becomes ready. Every node is unready during an election, and a fleet that logs
 * in again for each question delays it. Confined to the mailbox of its {@link Failover}.
 */
final class SpareConnections<C extends ServerConnection> {
  /** Spans an election and the move to its winner. */
  private static final Duration LIFETIME = FailoverTiming.DEFAULT.multipliedBy(2);

  private static final Duration POLL = FailoverTiming.interval(FailoverTiming.DEFAULT);

  /** A timer does nothing once its spare has been replaced. */
  private final class Spare {
    final C connection;

    Spare(C connection) {
      this.connection = connection;
    }

    boolean isKept() {
      return spares.get(connection.endpoint()) == this;
    }
  }

  private final ConnectRound.Context<C> context;
  private final Consumer<Endpoint> onReady;
  private final Map<Endpoint, Spare> spares = new HashMap<>();

  SpareConnections(ConnectRound.Context<C> context, Consumer<Endpoint> onReady) {
    this.context = context;
    this.onReady = onReady;
  }

  /** Keeps a connection that has just answered, and has carried nothing but probes. */
  void keep(C connection) {
    var spare = new Spare(connection);
    if (spares.putIfAbsent(connection.endpoint(), spare) != null) {
      connection.abort();
      return;
    }
    context.after(
        LIFETIME,
        () -> {
          if (spare.isKept()) {
            drop(connection);
          }
        });
    context.after(POLL, () -> poll(spare));
  }

  private void poll(Spare spare) {
    if (!spare.isKept()) {
      return;
    }
    spare
        .connection
        .probe()
        .thenAcceptAsync(
            health -> {
              if (!spare.isKept()) {
                return;
              }
              if (health.ready()) {
                onReady.accept(spare.connection.endpoint());
              } else {
                context.after(POLL, () -> poll(spare));
              }
            },
            context.mailbox());
  }

  @Nullable C take(Endpoint endpoint) {
    Spare spare = spares.remove(endpoint);
    return spare == null ? null : spare.connection;
  }

  /** Aborts a connection, unless it has been taken. */
  void drop(C connection) {
    if (spares.values().removeIf(each -> each.connection == connection)) {
      connection.abort();
    }
  }

  void dropAll() {
    spares.values().forEach(each -> each.connection.abort());
    spares.clear();
  }
}
