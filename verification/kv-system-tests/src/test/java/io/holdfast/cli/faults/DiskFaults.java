package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.support.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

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
    return traced(cluster, node, calls, "delay_enter=" + time.toMillis() * 1000, List.of());
  }

  /**
   * Blocks reads of the files that the node has now. The JVM loads the JDK's classes with the same
   * system call, and no program can notice or avoid a wait there.
   */
  static Injected blockedReads(FaultCluster cluster, int node)
      throws IOException, InterruptedException, VoidException {
    return traced(cluster, node, "pread64", "delay_enter=60s", files(cluster.data(node)));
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
    Injected tracer = traced(cluster, node, SYNCS, "error=EIO:when=1", List.of());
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

  /** Alters {@code calls} on the files {@code only}, or on all files if that list is empty. */
  private static Injected traced(
      FaultCluster cluster, int node, String calls, String what, List<Path> only)
      throws IOException, InterruptedException, VoidException {
    var command = new ArrayList<>(List.of("strace", "-f", "-qq", "-o", "/dev/null"));
    command.addAll(List.of("-e", "trace=" + calls, "-e", "inject=" + calls + ":" + what));
    only.forEach(file -> command.addAll(List.of("-P", file.toString())));
    command.addAll(List.of("-p", Long.toString(cluster.node(node).pid())));
    Process tracer =
        new ProcessBuilder(command)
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
    List<Path> files = files(cluster.data(node));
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

  /** Returns the files that have content. A running node may delete some during the walk. */
  private static List<Path> files(Path directory) throws IOException {
    var found = new ArrayList<Path>();
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile() && attributes.size() > 0) {
              found.add(file);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException gone) {
            return FileVisitResult.CONTINUE;
          }
        });
    return found.stream().sorted().toList();
  }

  static Injected wipe(FaultCluster cluster, int node) throws InterruptedException {
    cluster.node(node).kill();
    return () -> cluster.replace(node);
  }
}
