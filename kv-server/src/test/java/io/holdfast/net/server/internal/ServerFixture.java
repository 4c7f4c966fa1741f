package io.holdfast.net.server.internal;

import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * An in-memory store, served on a free loopback port, and the clients that a test connects to it.
 */
public final class ServerFixture implements AutoCloseable {
  private final LocalStore store;
  private final UnaryOperator<ServerOptions.Builder> options;
  private final List<AutoCloseable> clients = new ArrayList<>();
  private NatsServer server;

  private ServerFixture(LocalStore store, UnaryOperator<ServerOptions.Builder> options) {
    this.store = store;
    this.options = options;
    try {
      server = NatsServer.start(options.apply(ServerOptions.builder().port(0)).build(), store);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  public static ServerFixture start() {
    return start(options -> options);
  }

  public static ServerFixture start(UnaryOperator<ServerOptions.Builder> options) {
    return new ServerFixture(MemoryStore.open(), options);
  }

  /** Serves {@code store}, which is closed with this. */
  public static ServerFixture of(LocalStore store) {
    return new ServerFixture(store, options -> options);
  }

  /** A store whose time, for expiry and windows, moves only by {@code time.advance(…)}. */
  public static ServerFixture inTimeOf(VirtualScheduler time) {
    return of(MemoryStore.open(time));
  }

  public LocalStore store() {
    return store;
  }

  /** Returns the current server. */
  public NatsServer server() {
    return server;
  }

  public int port() {
    return server.address().getPort();
  }

  /** How many clients are connected now. */
  public int connections() {
    return server.connections();
  }

  /** Stops the server, not the store nor the clients. */
  public void stop() {
    server.close();
  }

  /** Stops the server and starts another one of the same options and port, over the same store. */
  public void restart() {
    server.close();
    startAgain(options);
  }

  /** Starts another one on the same port after {@link #stop}, with other options. */
  public void startAgain(UnaryOperator<ServerOptions.Builder> others) {
    int port = port();
    server = NatsServer.start(others.apply(ServerOptions.builder()).port(port).build(), store);
  }

  /** An official Java client. */
  public Connection connect() throws IOException, InterruptedException {
    Connection client =
        Nats.connect(
            Options.builder()
                .server("nats://127.0.0.1:" + port())
                .connectionTimeout(Duration.ofSeconds(10))
                .reconnectWait(Duration.ofMillis(50))
                .build());
    clients.add(client);
    return client;
  }

  /** Returns a client that sends raw protocol lines. */
  public RawClient raw() throws IOException {
    var client = new RawClient(port());
    clients.add(client);
    return client;
  }

  @Override
  public void close() {
    for (AutoCloseable client : clients) {
      close(client);
    }
    server.close();
    store.close();
  }

  private static void close(AutoCloseable client) {
    try {
      client.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      throw new IllegalStateException("a client did not close", e);
    }
  }
}
