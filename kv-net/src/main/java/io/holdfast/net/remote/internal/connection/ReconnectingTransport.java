package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.ThreadScheduler;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * A transport that sends on whichever jnats connection its {@link Failover} has chosen. It has its
 * own scheduler, so that an application which blocks the store's callbacks cannot delay a
 * reconnect. Thread-safe.
 */
public final class ReconnectingTransport implements Transport {
  private final ConnectionSettings settings;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final JnatsConnector connector;
  private final ThreadScheduler scheduler;
  private final Failover<JnatsConnection> failover;

  private ReconnectingTransport(ConnectionSettings settings) {
    this.settings = settings;
    this.connector =
        new JnatsConnector(settings, text -> listeners.forEach(each -> each.serverError(text)));
    this.scheduler =
        ThreadScheduler.on(settings.options().connectionName() + "-failover", connector.threads());
    this.failover =
        new Failover<>(
            settings,
            connector,
            scheduler,
            new Random(),
            () -> listeners.forEach(Listener::reconnected));
  }

  /**
   * Connects to the configured server that answers first.
   *
   * @throws UnavailableException if no server is reachable
   * @throws UnauthorisedException if a server rejects the credentials and none accepts them
   */
  public static ReconnectingTransport connect(ConnectionSettings settings)
      throws InterruptedException {
    var transport = new ReconnectingTransport(settings);
    try {
      transport.failover.start().get();
      return transport;
    } catch (InterruptedException e) {
      transport.close();
      throw e;
    } catch (ExecutionException e) {
      transport.close();
      if (e.getCause() instanceof LinkageError incompatible) {
        throw incompatible;
      }
      if (e.getCause() instanceof RuntimeException known) {
        throw known;
      }
      throw new UnavailableException(
          "cannot connect to %s: %s".formatted(settings.redactedUrls(), e.getCause()), e);
    }
  }

  private JnatsConnection current() {
    return Objects.requireNonNull(failover.current());
  }

  @Override
  public CompletionStage<Incoming> request(Outgoing message) {
    return current().request(message);
  }

  @Override
  public void publish(String subject) {
    current().publish(subject);
  }

  @Override
  public Subscription subscribe(String subject, Consumer<Incoming> receiver) {
    return current().subscribe(subject, receiver);
  }

  @Override
  public String inbox() {
    return current().inbox();
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public void checkServer(Overdue overdue) {
    failover.onOverdue(overdue);
  }

  @Override
  public void answered(long tookNanos) {
    failover.slowness().answered(tookNanos);
  }

  @Override
  public boolean isSlow() {
    return failover.slowness().isSlow();
  }

  @Override
  public boolean connected() {
    return failover.isConnected();
  }

  @Override
  public String disconnectReason() {
    String refusal = failover.refusal();
    return refusal.isEmpty()
        ? "not connected, check that the server is running and reachable"
        : refusal;
  }

  @Override
  public long maxPayload() {
    return current().serverInfo().getMaxPayload();
  }

  @Override
  public String serverVersion() {
    return current().serverInfo().getVersion();
  }

  @Override
  public ServerKind serverKind() {
    var greeting = current().serverInfo();
    if (HealthProbe.isHoldfast(greeting)) {
      return ServerKind.HOLDFAST;
    }
    String cluster = greeting.getCluster();
    return cluster == null || cluster.isEmpty() ? ServerKind.NATS : ServerKind.NATS_CLUSTER;
  }

  @Override
  public String url() {
    return settings.redactedUrls();
  }

  @Override
  public void close() {
    failover.close().join();
    JnatsConnection last = failover.current();
    if (last != null) {
      last.close();
    }
    scheduler.close();
    connector.close();
  }
}
