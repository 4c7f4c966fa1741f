package io.holdfast.junit;

import io.holdfast.junit.internal.ProcessStore;
import io.holdfast.net.server.internal.NatsServer;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An in-process server that serves the test's store to any NATS client on a free loopback port.
 * Thread-safe.
 */
public final class HoldfastServer {
  private final ProcessStore store;
  private final Executor threads;
  private final int port;
  private @Nullable NatsServer running;

  HoldfastServer(ProcessStore store, Executor threads) {
    this.store = store;
    this.threads = threads;
    NatsServer first = store.serve(threads, 0);
    this.running = first;
    this.port = first.address().getPort();
  }

  /**
   * {@return the client URL, such as {@code nats://127.0.0.1:40123}, which stays the same after a
   * restart}
   */
  public String url() {
    return "nats://127.0.0.1:" + port;
  }

  /** Disconnects all clients and stops listening until {@link #start}. Data is kept. Idempotent. */
  public synchronized void stop() {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  /**
   * Restarts the server at the same URL. Does nothing if it is running.
   *
   * @throws io.holdfast.kv.UnavailableException if another program has taken the port
   */
  public synchronized void start() {
    if (running == null) {
      running = store.serve(threads, port);
    }
  }
}
