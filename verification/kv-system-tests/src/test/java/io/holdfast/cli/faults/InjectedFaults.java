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

  /** Adds one to those that are there. */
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

  /** Takes all of them away, the last one first, and leaves a cluster that runs. */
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

  /** Those that became what they were to be. */
  List<Fault> kinds() {
    return kinds;
  }

  /** Those that did not, and why. */
  List<String> voids() {
    return voids;
  }

  /** What a server did that it must not. */
  List<String> violations() {
    return violations;
  }
}
