package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.kv.HoldfastException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Faults of whole nodes: stops, pauses and shifted clocks. Stateless. */
final class ProcessFaults {
  private static final String ARCHITECTURE =
      System.getProperty("os.arch").replace("amd64", "x86_64");
  private static final Path FAKE_CLOCK =
      Path.of("/usr/lib/" + ARCHITECTURE + "-linux-gnu/faketime/libfaketimeMT.so.1");
  private static final Duration STOP = Duration.ofSeconds(15);

  private ProcessFaults() {}

  static Injected kill(FaultCluster cluster, int node) throws InterruptedException {
    cluster.node(node).kill();
    return () -> cluster.start(node);
  }

  static Injected killAll(FaultCluster cluster) throws InterruptedException {
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      cluster.node(node).kill();
    }
    return cluster::startAll;
  }

  static Injected restart(FaultCluster cluster, int node) throws IOException, InterruptedException {
    cluster.node(node).signal("TERM");
    if (!cluster.node(node).endsWithin(STOP)) {
      cluster.node(node).kill();
      throw new IllegalStateException("n" + node + " did not end within " + STOP + " of SIGTERM");
    }
    return () -> cluster.start(node);
  }

  static Injected pause(FaultCluster cluster, int node) throws IOException, InterruptedException {
    cluster.node(node).pause();
    return () -> cluster.node(node).resume();
  }

  static Injected clock(FaultCluster cluster, int node, boolean ahead)
      throws IOException, InterruptedException, VoidException {
    if (!Files.exists(FAKE_CLOCK)) {
      throw new VoidException("no " + FAKE_CLOCK + "; install libfaketime");
    }
    cluster.node(node).kill();
    cluster.start(
        node,
        "LD_PRELOAD=" + FAKE_CLOCK,
        "FAKETIME=" + (ahead ? "+1h" : "-1h"),
        // With this workaround for glibc, every timed wait of a JVM spins.
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
        "FAKETIME_DONT_FAKE_MONOTONIC=1");
    return () -> {
      cluster.node(node).kill();
      cluster.start(node);
    };
  }

  /** The lead goes to the next node, or to the one after that. */
  static Injected transfer(FaultCluster cluster, int leader, boolean next)
      throws InterruptedException, VoidException {
    int to = 1 + (leader + (next ? 0 : 1)) % FaultCluster.NODES;
    try {
      cluster.ask(1 + to % FaultCluster.NODES, control -> control.transfer("n" + to));
    } catch (HoldfastException refused) {
      throw new VoidException("the lead was not handed over: " + refused.getMessage());
    }
    return () -> {};
  }
}
