package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.support.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Faults of a node's disk and files. Stateless. */
final class DiskFaults {
  /** The exit status of a server whose disk has failed. */
  private static final int FAILED_DISK = 7;

  /** The exit statuses of a server that reports a problem with its directory. */
  private static final Set<Integer> REFUSALS = Set.of(2, FAILED_DISK);

  static final String SYNCS = "fdatasync,fsync";

  private DiskFaults() {}

  /** Each of these system calls takes {@code time} longer, or until the fault is healed. */
  static Injected delay(FaultCluster cluster, int node, String calls, Duration time)
      throws IOException, InterruptedException, VoidException {
    return traced(cluster, node, calls, "delay_enter=" + time.toMillis() * 1000);
  }

  /** Each sync takes 200 ms. */
  static Injected slow(FaultCluster cluster, int node)
      throws IOException, InterruptedException, VoidException {
    return delay(cluster, node, SYNCS, Duration.ofMillis(200));
  }

  /** Each sync takes 2 s. Returns once another node leads. */
  static Injected slowLeader(FaultCluster cluster, int leader)
      throws IOException, InterruptedException, VoidException {
    Injected tracer = delay(cluster, leader, SYNCS, Duration.ofSeconds(2));
    try {
      cluster.await(
          1 + leader % FaultCluster.NODES,
          "n" + leader + " to hand over",
          status -> status.leader().filter(now -> !now.name().equals("n" + leader)).isPresent());
      return tracer;
    } catch (IOException | InterruptedException | RuntimeException e) {
      tracer.heal();
      throw e;
    }
  }

  static Injected failedSync(FaultCluster cluster, int node)
      throws IOException, InterruptedException, VoidException {
    Injected tracer = traced(cluster, node, SYNCS, "error=EIO:when=1");
    boolean ended = cluster.node(node).endsWithin(Duration.ofSeconds(10));
    tracer.heal();
    // The failed call may have been the last before the tracer detached.
    if (!ended && !cluster.node(node).endsWithin(Duration.ofSeconds(1))) {
      throw new VoidException("n" + node + " met no failed sync");
    }
    int status = cluster.node(node).awaitEnd(Duration.ZERO);
    if (status != FAILED_DISK) {
      throw new IllegalStateException(
          "n" + node + " ended with " + status + " after a failed sync, not " + FAILED_DISK);
    }
    return () -> cluster.start(node);
  }

  private static Injected traced(FaultCluster cluster, int node, String calls, String what)
      throws IOException, InterruptedException, VoidException {
    Process tracer =
        new ProcessBuilder(
                "strace",
                "-f",
                "-qq",
                "-o",
                "/dev/null",
                "-e",
                "trace=" + calls,
                "-e",
                "inject=" + calls + ":" + what,
                "-p",
                Long.toString(cluster.node(node).pid()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    // It exits at once if it may not trace processes, and also when the fault stops the node.
    if (tracer.waitFor(300, TimeUnit.MILLISECONDS)
        && !cluster.node(node).endsWithin(Duration.ofSeconds(1))) {
      throw new VoidException("strace ended with " + tracer.exitValue());
    }
    return () -> {
      tracer.destroy(); // it detaches
      if (!tracer.waitFor(5, TimeUnit.SECONDS)) {
        // strace can wait forever for a killed process whose threads it still holds.
        tracer.destroyForcibly().waitFor();
      }
    };
  }

  static Injected flip(FaultCluster cluster, int node, Random random)
      throws IOException, InterruptedException {
    return damage(
        cluster,
        node,
        random,
        (content, at) -> {
          content.seek(at);
          int octet = content.read();
          content.seek(at);
          content.write(octet ^ 1 << random.nextInt(8));
        });
  }

  static Injected truncate(FaultCluster cluster, int node, Random random)
      throws IOException, InterruptedException {
    return damage(cluster, node, random, RandomAccessFile::setLength);
  }

  /** Damages a file at one position. */
  @FunctionalInterface
  private interface Damage {
    void at(RandomAccessFile content, long place) throws IOException;
  }

  private static Injected damage(FaultCluster cluster, int node, Random random, Damage damage)
      throws IOException, InterruptedException {
    cluster.node(node).kill();
    List<Path> files;
    try (Stream<Path> all = Files.walk(cluster.data(node))) {
      files = all.filter(Files::isRegularFile).filter(file -> size(file) > 0).sorted().toList();
    }
    Path file = files.get(random.nextInt(files.size()));
    try (var content = new RandomAccessFile(file.toFile(), "rw")) {
      damage.at(content, (long) (random.nextDouble() * content.length()));
    }
    return () -> startOrReplace(cluster, node);
  }

  /** A node that finds the damage refuses to start, and is replaced; another one serves. */
  private static void startOrReplace(FaultCluster cluster, int node)
      throws IOException, InterruptedException {
    try {
      cluster.start(node);
    } catch (ServerProcess.DidNotStartException refused) {
      if (!REFUSALS.contains(refused.status())) {
        throw refused;
      }
      cluster.replace(node);
    }
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException gone) {
      return 0;
    }
  }

  static Injected wipe(FaultCluster cluster, int node) throws InterruptedException {
    cluster.node(node).kill();
    return () -> cluster.replace(node);
  }
}
