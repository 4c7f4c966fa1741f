package io.holdfast.simulation;

import io.holdfast.kv.Capabilities;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.LogBackedStore;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The real state machine behind a simulated log, with leader changes and restarts. Confined to the
 * simulation thread.
 */
public final class SimulatedServer {
  private final VirtualScheduler world;
  private final Trace trace;
  private final ClientScheduler node;
  private final StateMachine state = new StateMachine();
  private final SimulatedLog log;
  private final Map<String, ServerSession> sessions = new LinkedHashMap<>();
  private boolean up = true;
  private int outages;

  SimulatedServer(VirtualScheduler world, Trace trace) {
    this.world = world;
    this.trace = trace;
    this.node = world.client("server");
    this.log = new SimulatedLog(state, node);
  }

  /** Returns the applied state. */
  public StoreView view() {
    return state.view();
  }

  /** Returns a store that bypasses the simulated network. */
  public LocalStore store() {
    return new LogBackedStore("simulated server", log, state, node);
  }

  /** Registers an observer for all later log entries. */
  public void observe(LogObserver observer) {
    log.observe(observer);
  }

  /** Sets the rate of the leader's monotonic clock; see {@link ClientScheduler#clockRate}. */
  public void clockRate(long partsPerMillion) {
    node.clockRate(partsPerMillion);
  }

  /**
   * Simulates an election that takes {@code gap}. Connections and watches survive, but requests are
   * rejected meanwhile.
   */
  public void changeLeader(Duration gap) {
    trace.add("server", () -> "leader lost for " + gap);
    leadAgainAfter(gap);
  }

  /**
   * Stops the process and starts it again after {@code downTime}. Connections and watches end, what
   * arrives meanwhile is lost, the state survives.
   */
  public void restart(Duration downTime) {
    trace.add("server", () -> "down for " + downTime);
    up = false;
    var ended = List.copyOf(sessions.values());
    sessions.clear();
    ended.forEach(ServerSession::end);
    leadAgainAfter(downTime);
  }

  /** Stops the server permanently. */
  public void kill() {
    up = false;
    node.kill();
  }

  /** Returns whether the server is up and has a leader. */
  public boolean serving() {
    return up && log.led();
  }

  private void leadAgainAfter(Duration time) {
    log.stopLeading();
    int outage = ++outages;
    world.schedule(
        time,
        () -> {
          // Overlapping outages end with the last one that began.
          if (outage == outages) {
            up = true;
            log.lead();
            trace.add("server", () -> "serves again");
          }
        });
  }

  /** The server's end of the connection of {@code client}; empty while it is down. */
  Optional<ServerSession> session(String client) {
    return up ? Optional.of(sessions.computeIfAbsent(client, _ -> connect())) : Optional.empty();
  }

  Capabilities capabilities() {
    return new Capabilities(
        "simulated store over virtual time",
        true,
        true,
        Capabilities.TtlPrecision.MILLIS,
        Capabilities.Durability.MEMORY);
  }

  private ServerSession connect() {
    var connection = new StampingLog(log);
    return new ServerSession(
        connection, new LogBackedStore("simulated server", connection, state, node));
  }
}
