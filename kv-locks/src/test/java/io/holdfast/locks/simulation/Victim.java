package io.holdfast.locks.simulation;

import io.holdfast.simulation.SimulatedClient;
import java.time.Duration;

/** A process into which faults can be injected while it works. */
interface Victim {
  SimulatedClient process();

  /** Returns whether any of its threads believes that it holds a lock. */
  boolean holds();

  /** Makes the current holders keep working for this long before they release. */
  void cling(Duration time);
}
