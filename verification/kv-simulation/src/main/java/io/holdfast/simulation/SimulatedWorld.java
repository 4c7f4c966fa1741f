package io.holdfast.simulation;

import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * A server and its clients in virtual time, all driven by one seed: the same seed and the same
 * calls give the same run, event by event. Confined to the thread that runs the simulation.
 *
 * <pre>{@code
 * var world = SimulatedWorld.of(42);
 * var client = world.client("c1");
 * world.faults(FaultPlan.HARSH);
 * client.store().bucketAsync("b")...
 * world.time().advance(Duration.ofSeconds(10));
 * }</pre>
 */
public final class SimulatedWorld {
  private final SplittableRandom random;
  private final VirtualScheduler time;
  private final Trace trace;
  private final SimulatedServer server;
  private FaultPlan faults = FaultPlan.NONE;
  private Function<ClientScheduler, Optional<Fate>> script = sender -> Optional.empty();

  private SimulatedWorld(long seed, boolean recording) {
    this.random = new SplittableRandom(seed);
    this.time = new VirtualScheduler(random.nextLong());
    this.trace = new Trace(time, recording);
    this.server = new SimulatedServer(time, trace);
  }

  /** Creates a simulation without faults whose random choices derive from {@code seed}. */
  public static SimulatedWorld of(long seed) {
    return new SimulatedWorld(seed, false);
  }

  /** Creates a simulation that also records a {@link #trace}. */
  public static SimulatedWorld recording(long seed) {
    return new SimulatedWorld(seed, true);
  }

  /** Returns the scheduler that drives the simulation. */
  public VirtualScheduler time() {
    return time;
  }

  /** Returns the server. */
  public SimulatedServer server() {
    return server;
  }

  /** Returns the event trace, which is empty unless recording. */
  public Trace trace() {
    return trace;
  }

  /** Returns an independent seeded generator for the test's own choices. */
  public SplittableRandom randomForScript() {
    return random.split();
  }

  /** Adds a connected client. */
  public SimulatedClient client(String name) {
    ClientScheduler sender = time.client(name);
    var link = new Link(time, random.split(), () -> faults, () -> script.apply(sender));
    return new SimulatedClient(sender, server, link, trace);
  }

  /**
   * Scripts the fate of each request, in send order. The script receives the sender, which it may
   * also pause. An empty result selects a random fate.
   */
  public void fates(Function<ClientScheduler, Optional<Fate>> script) {
    this.script = script;
  }

  /** Sets the network faults for later messages. */
  public void faults(FaultPlan plan) {
    faults = plan;
  }
}
