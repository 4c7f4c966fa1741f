package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Nodes run out of blocks, inodes or file descriptors while their logs grow. In the middle, one may
 * be killed or restarted, or the leader may change. No node may exit by itself.
 */
final class Exhaustion {
  /** Fills more than the current and the preallocated log segment. */
  private static final int LARGE_WRITES = 80;

  private enum Interlude {
    NONE,
    KILL,
    RESTART,
    TRANSFER
  }

  private Exhaustion() {}

  static Injected fullVolume(FaultCluster cluster, List<Integer> nodes, Random random)
      throws IOException, InterruptedException, VoidException {
    Volumes volumes = cluster.volumes();
    if (volumes == null) {
      throw new VoidException("user namespaces are not available");
    }
    boolean inodes = random.nextInt(4) == 0;
    boolean greedy = random.nextBoolean();
    boolean inSteps = random.nextBoolean();
    System.out.printf(
        "  full volume of %s: inodes %s, refilled %s, freed in steps %s%n",
        nodes, inodes, greedy, inSteps);
    var otherWriter = Executors.newSingleThreadScheduledExecutor();
    Step fill =
        () -> {
          for (int node : nodes) {
            volumes.shrink(node);
            volumes.fill(node, inodes);
            if (greedy) {
              var _ =
                  otherWriter.scheduleWithFixedDelay(
                      () -> volumes.fill(node, inodes), 0, 2, TimeUnit.MILLISECONDS);
            }
          }
        };
    return play(
        cluster,
        nodes,
        random,
        fill,
        () -> {
          otherWriter.shutdown();
          otherWriter.awaitTermination(1, TimeUnit.MINUTES);
          for (long bytes = 4096; inSteps && bytes <= 16 << 20; bytes *= 16) {
            for (int node : nodes) {
              volumes.free(node, bytes);
            }
            TimeUnit.MILLISECONDS.sleep(1_200); // lets the node use what was freed
          }
          for (int node : nodes) {
            volumes.freeAll(node);
          }
        });
  }

  static Injected noDescriptors(FaultCluster cluster, int node, Random random)
      throws IOException, InterruptedException {
    ServerProcess server = cluster.node(node);
    String pid = "--pid=" + server.pid();
    String usual = run(List.of("prlimit", pid, "--nofile", "--output=SOFT", "--noheadings"));
    // Below the numbers of its spare descriptors, these do not help the node either.
    int limit = random.nextBoolean() ? 16 : firstFreeDescriptor(server.pid());
    System.out.printf("  n%d may have %d descriptors%n", node, limit);
    return play(
        cluster,
        List.of(node),
        random,
        () -> run(List.of("prlimit", pid, "--nofile=" + limit + ":")),
        () -> {
          if (!server.endsWithin(Duration.ZERO)) {
            run(List.of("prlimit", pid, "--nofile=" + usual + ":"));
          }
        });
  }

  private static int firstFreeDescriptor(long pid) {
    int number = 0;
    while (Files.isSymbolicLink(Path.of("/proc/" + pid + "/fd/" + number))) {
      number++;
    }
    return number;
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private static Injected play(
      FaultCluster cluster, List<Integer> nodes, Random random, Step exhaust, Injected free)
      throws IOException, InterruptedException {
    int victim = nodes.get(random.nextInt(nodes.size()));
    var options = RemoteOptions.to(cluster.url(1 + victim % FaultCluster.NODES)).build();
    try (var store = RemoteStore.connect(options)) {
      Bucket large = store.openOrCreateBucket(BucketConfig.of("large"));
      exhaust.run();
      grow(large);
      interlude(cluster, victim, random);
      grow(large);
      return free;
    } catch (IOException | InterruptedException | RuntimeException e) {
      free.heal();
      throw e;
    }
  }

  private static void grow(Bucket large) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
    for (int written = 0; written < LARGE_WRITES && System.nanoTime() - end < 0; ) {
      try {
        large.put("key" + written % 4, Bytes.wrap(new byte[1 << 19]));
        written++;
      } catch (HoldfastException refused) {
        TimeUnit.MILLISECONDS.sleep(100); // between two attempts; bounded above
      }
    }
  }

  private static void interlude(FaultCluster cluster, int node, Random random)
      throws IOException, InterruptedException {
    Interlude chosen = Interlude.values()[random.nextInt(Interlude.values().length)];
    System.out.println("  in the middle, at n" + node + ": " + chosen);
    if (cluster.node(node).endsWithin(Duration.ZERO)) {
      throw new IllegalStateException("n" + node + " has exited");
    }
    try {
      switch (chosen) {
        case KILL -> ProcessFaults.kill(cluster, node).heal();
        case RESTART -> ProcessFaults.restart(cluster, node).heal();
        case TRANSFER -> ProcessFaults.transfer(cluster, node, random.nextBoolean()).heal();
        case NONE -> {}
      }
    } catch (VoidException refused) {
      // That node leads already, or none does.
    }
  }

  static String run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException(command + " failed: " + output);
    }
    return output;
  }
}
