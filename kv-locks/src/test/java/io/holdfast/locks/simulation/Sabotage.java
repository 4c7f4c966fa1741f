package io.holdfast.locks.simulation;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.util.List;

/** A planted defect, which proves that a checker can fail. */
interface Sabotage {
  /** No defect. */
  Sabotage NONE = new Sabotage() {};

  /** The scenario to play instead. */
  default Scenario scenario(Scenario drawn) {
    return drawn;
  }

  /** The store that locks are given instead. */
  default KeyValueStore store(KeyValueStore real) {
    return real;
  }

  /** Does something to clocks before anything runs. */
  default void clocks(SimulatedWorld world, List<SimulatedClient> processes) {}
}
