package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** The faults of one episode, and what was wrong with them. Confined to the mix's thread. */
final class InjectedFaults {
  private final FaultCluster cluster;
  private final Random random;
  private final Deque<Injected> present = new ArrayDeque<>();
  private final List<Fault> kinds = new ArrayList<>();
  private final List<String> voids = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  InjectedFaults(FaultCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** Injects another fault. */
  void add(Fault fault) throws InterruptedException {
    try {
      present.push(fault.inject(cluster, random));
      kinds.add(fault);
    } catch (Fault.VoidException notThere) {
      voids.add(fault + ": " + notThere.getMessage());
    } catch (IOException | RuntimeException broken) {
      violations.add(fault + ": " + broken.getMessage());
    }
  }

  /** Heals all faults in reverse order, and leaves the cluster running. */
  void heal() throws InterruptedException {
    while (!present.isEmpty()) {
      try {
        present.pop().heal();
      } catch (IOException | RuntimeException broken) {
        violations.add("healing failed: " + broken.getMessage());
      }
    }
    violations.addAll(cluster.restore());
  }

  /** Whether nothing has been done to the cluster so far. */
  boolean areAllVoid() {
    return kinds.isEmpty() && violations.isEmpty();
  }

  /** Returns the faults that were injected. */
  List<Fault> kinds() {
    return kinds;
  }

  /** Returns the faults that could not be injected, with the reasons. */
  List<String> voids() {
    return voids;
  }

  /** Returns the servers' incorrect reactions. */
  List<String> violations() {
    return violations;
  }
}
