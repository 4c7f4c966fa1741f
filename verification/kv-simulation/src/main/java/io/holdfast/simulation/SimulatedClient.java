package io.holdfast.simulation;

import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.testkit.simulation.ClientScheduler;

/**
 * A simulated process with its own scheduler, clocks and store connection. Confined to the
 * simulation thread.
 */
public final class SimulatedClient {
  private final ClientScheduler scheduler;
  private final Link link;
  private final Trace trace;
  private final SimulatedServer server;
  private final KeyValueStore store;

  SimulatedClient(ClientScheduler scheduler, SimulatedServer server, Link link, Trace trace) {
    this.scheduler = scheduler;
    this.link = link;
    this.trace = trace;
    this.server = server;
    this.store = reached(server.capabilities());
  }

  private KeyValueStore reached(Capabilities capabilities) {
    return new SimulatedStore(
        new RemoteCalls(scheduler, server, link, trace, capabilities.transactions()),
        new RemoteWatches(scheduler, server, link, trace),
        capabilities);
  }

  /** Returns the client's name. */
  public String name() {
    return scheduler.name();
  }

  /** Returns the scheduler, through which the process can be paused, suspended or killed. */
  public ClientScheduler scheduler() {
    return scheduler;
  }

  /** Returns this client's connection to the store. */
  public KeyValueStore store() {
    return store;
  }

  /**
   * Returns a connection that behaves like plain NATS: no owned keys, transactions or
   * deduplication.
   *
   * @param ttl the per-key TTL precision; {@code NONE} models servers before 2.11
   */
  public KeyValueStore plainStore(TtlPrecision ttl) {
    return reached(
        new Capabilities("simulated NATS server", false, false, ttl, Durability.UNKNOWN));
  }

  /** Drops all messages in both directions until {@link #reconnect}. */
  public void disconnect() {
    trace.add(name(), () -> "is cut off");
    link.setUp(false);
  }

  /** Restores the connection. */
  public void reconnect() {
    trace.add(name(), () -> "is connected again");
    link.setUp(true);
  }
}
