package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.kv.HoldfastException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Two disk or process faults, one after the other. At most one node is affected at any time, so
 * writes must never pause for long (guarantee G33).
 */
final class FaultSequence {
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private enum Step {
    SLOW_SYNCS,
    BLOCKED_SYNCS,
    BLOCKED_WRITES,
    BLOCKED_DISK,
    KILL,
    PAUSE,
    /** Makes the node start an election. */
    TRANSFER
  }

  private static final List<Step> OF_DISKS =
      List.of(Step.SLOW_SYNCS, Step.BLOCKED_SYNCS, Step.BLOCKED_WRITES, Step.BLOCKED_DISK);
  private static final List<Step> OF_PROCESSES = List.of(Step.KILL, Step.PAUSE);

  private final FaultCluster cluster;
  private final Random random;
  private final Deque<Injected> present = new ArrayDeque<>();
  private final List<String> steps = new ArrayList<>();

  private FaultSequence(FaultCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** Plays and heals both faults. Without recovery in between, both hit the same node. */
  static Injected play(FaultCluster cluster, Random random, boolean recovery)
      throws IOException, InterruptedException, VoidException {
    var sequence = new FaultSequence(cluster, random);
    try (var probe = WriteProbe.start(cluster)) {
      try {
        if (recovery) {
          sequence.withRecovery();
        } else {
          sequence.withoutRecovery();
        }
      } finally {
        sequence.heal();
      }
      // A node that comes back can cause another election.
      TimeUnit.SECONDS.sleep(2);
      Duration pause = probe.longestPause();
      String summary = sequence.steps + ": no write for " + pause.toMillis() + " ms";
      System.out.println("  " + summary);
      if (pause.compareTo(LONGEST_PAUSE) > 0) {
        throw new IllegalStateException(summary);
      }
    }
    return () -> {};
  }

  private void withRecovery() throws IOException, InterruptedException, VoidException {
    int first = victim();
    inject(
        any(random.nextInt(4) > 0 ? OF_DISKS : OF_PROCESSES), first, 3_000 + random.nextInt(9_000));
    heal();
    cluster.await(
        first,
        "n" + first + " to recover",
        status ->
            status.leader().isPresent() && status.nodes().stream().allMatch(each -> each.ready()));
    steps.add("recovery");
    TimeUnit.MILLISECONDS.sleep(random.nextInt(3_000));
    inject(any(random.nextBoolean() ? OF_DISKS : OF_PROCESSES), victim(), 7_000);
  }

  private void withoutRecovery() throws IOException, InterruptedException, VoidException {
    int node = victim();
    inject(any(OF_DISKS), node, 500 + random.nextInt(6_000));
    inject(any(List.of(Step.KILL, Step.PAUSE, Step.TRANSFER)), node, 6_000);
  }

  private Step any(List<Step> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns the leader, or in a quarter of the cases a follower. */
  private int victim() throws InterruptedException, VoidException {
    int leader = cluster.leader().orElseThrow(() -> new VoidException("nobody leads"));
    boolean follower = random.nextInt(4) == 0;
    steps.add(follower ? "follower" : "leader");
    return follower ? 1 + leader % FaultCluster.NODES : leader;
  }

  private void inject(Step step, int node, int millis)
      throws IOException, InterruptedException, VoidException {
    steps.add(step + " of n" + node + " for " + millis + " ms");
    Duration forever = Duration.ofMinutes(1);
    present.push(
        switch (step) {
          case SLOW_SYNCS ->
              DiskFaults.delay(
                  cluster, node, DiskFaults.SYNCS, Duration.ofMillis(600 + random.nextInt(2_500)));
          case BLOCKED_SYNCS -> DiskFaults.delay(cluster, node, DiskFaults.SYNCS, forever);
          case BLOCKED_WRITES -> DiskFaults.delay(cluster, node, "pwrite64", forever);
          case BLOCKED_DISK ->
              DiskFaults.delay(
                  cluster,
                  node,
                  DiskFaults.SYNCS + ",pwrite64,pread64,?rename,?unlink,statfs",
                  forever);
          case KILL -> kill(node);
          case PAUSE -> ProcessFaults.pause(cluster, node);
          case TRANSFER -> transferTo(node);
        });
    TimeUnit.MILLISECONDS.sleep(millis);
  }

  /** A process does not end while the tracer holds back its threads. */
  private Injected kill(int node) throws IOException, InterruptedException {
    cluster.node(node).signal("KILL");
    heal();
    return ProcessFaults.kill(cluster, node);
  }

  private Injected transferTo(int node) throws InterruptedException {
    try {
      cluster.ask(1 + node % FaultCluster.NODES, control -> control.transfer("n" + node));
    } catch (HoldfastException expected) {
      // The node is told to start an election, but can rarely finish it.
    }
    return () -> {};
  }

  private void heal() throws IOException, InterruptedException {
    while (!present.isEmpty()) {
      present.pop().heal();
    }
  }
}
