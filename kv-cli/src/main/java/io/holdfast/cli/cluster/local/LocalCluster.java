package io.holdfast.cli.cluster.local;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.DesktopFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages a local cluster. Its directory is locked against other commands until this object is
 * closed. Not thread-safe.
 */
final class LocalCluster implements AutoCloseable {
  private static final String LOCK = "cluster.lock";
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 50;

  private final Path directory;
  private final FileChannel lock;
  private final ClusterFile file;
  private final List<LocalNode> nodes;
  private final ReadinessProbe probe = new ReadinessProbe();

  private LocalCluster(Path directory, FileChannel lock, ClusterFile file) {
    this.directory = directory;
    this.lock = lock;
    this.file = file;
    this.nodes = file.nodes().stream().map(ports -> new LocalNode(directory, ports)).toList();
  }

  /** Chooses the ports of a new cluster. */
  @FunctionalInterface
  interface Layout {
    /** Returns the ports of each node. */
    List<NodePorts> nodes() throws IOException;
  }

  /**
   * Opens the existing cluster in {@code directory}.
   *
   * @throws InvalidArgumentException if there is none
   */
  static LocalCluster open(Path directory) throws IOException {
    if (!ClusterFile.isIn(directory)) {
      throw new InvalidArgumentException(
          ("there is no cluster in %s: use the directory that was passed to 'holdfast"
                  + " cluster start --dir'")
              .formatted(directory));
    }
    return open(directory, lock(directory));
  }

  /**
   * Opens or creates a cluster. Fails without changes if the directory contains unrelated files.
   */
  static LocalCluster openOrCreate(Path directory, Layout layout) throws IOException {
    if (!ClusterFile.isIn(directory)) {
      checkEmpty(directory);
      List<NodePorts> nodes = layout.nodes();
      Files.createDirectories(directory);
      FileChannel lock = lock(directory);
      try {
        if (!ClusterFile.isIn(directory)) {
          new ClusterFile(nodes, false).write(directory);
        }
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
      return open(directory, lock);
    }
    return open(directory, lock(directory));
  }

  private static LocalCluster open(Path directory, FileChannel lock) throws IOException {
    try {
      return new LocalCluster(directory, lock, ClusterFile.read(directory));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static void checkEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    if (!Files.isDirectory(directory)) {
      throw new InvalidArgumentException(
          directory + " is not a directory: use a new or empty directory");
    }
    try (Stream<Path> found = Files.list(directory)) {
      if (found.anyMatch(
          each ->
              !each.endsWith(LOCK)
                  && !each.endsWith(ClusterFile.DRAFT)
                  && !DesktopFiles.matches(String.valueOf(each.getFileName())))) {
        throw new InvalidArgumentException(
            directory + " has other files in it: create the cluster in a new or empty directory");
      }
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      locked = channel.tryLock() != null;
    } catch (OverlappingFileLockException sameProcess) {
      // Treated like a lock held by another process.
    } finally {
      if (!locked) {
        channel.close();
      }
    }
    if (!locked) {
      throw new LocalFaultException(
          "another 'holdfast cluster' command is using " + directory + ": wait for it to finish");
    }
    return channel;
  }

  List<LocalNode> nodes() {
    return nodes;
  }

  /**
   * Returns the named nodes in the given order, or all nodes if the list is empty.
   *
   * @throws InvalidArgumentException if a name is unknown
   */
  List<LocalNode> named(List<String> names) {
    return names.isEmpty() ? nodes : names.stream().map(this::node).toList();
  }

  private LocalNode node(String name) {
    return nodes.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new InvalidArgumentException(
                "there is no node '%s' in %s: it has %s"
                    .formatted(name, directory, joined(nodes))));
  }

  private static String joined(List<LocalNode> some) {
    return String.join(", ", some.stream().map(LocalNode::name).toList());
  }

  /**
   * Starts the stopped nodes and waits until all are ready. If one exits, the newly started ones
   * are stopped.
   *
   * @param timeout the timeout, after which nodes that are not ready are left running
   * @throws AlreadyExistsException if all nodes are already running
   */
  void start(Duration timeout) throws IOException, InterruptedException {
    List<LocalNode> stopped = stopped(nodes);
    if (stopped.isEmpty()) {
      throw new AlreadyExistsException(
          ("the cluster in %s is already running (%s); use 'holdfast cluster restart' or"
                  + " 'holdfast cluster stop'")
              .formatted(directory, joined(nodes)));
    }
    start(stopped, nodes, timeout);
  }

  /**
   * Starts the stopped nodes among {@code some} together, since they may need each other for a
   * quorum, and waits until they are ready. Starts all nodes if the cluster has not been
   * bootstrapped.
   *
   * @return the nodes that were started
   */
  List<LocalNode> startStopped(List<LocalNode> some, Duration timeout)
      throws IOException, InterruptedException {
    List<LocalNode> stopped = stopped(file.bootstrapped() ? some : nodes);
    if (!stopped.isEmpty()) {
      start(stopped, stopped, timeout);
    }
    return stopped;
  }

  private static List<LocalNode> stopped(List<LocalNode> some) throws IOException {
    var stopped = new ArrayList<LocalNode>();
    for (LocalNode node : some) {
      if (node.running().isEmpty()) {
        stopped.add(node);
      }
    }
    return stopped;
  }

  private void start(List<LocalNode> stopped, List<LocalNode> awaited, Duration timeout)
      throws IOException, InterruptedException {
    for (LocalNode node : stopped) {
      node.ports().check(file.bootstrapped() ? "" : "; use --port 0 to pick free ports");
    }
    try {
      for (LocalNode node : stopped) {
        node.launch(peers(), file.bootstrapped() ? List.of() : List.of("--new-cluster"));
      }
      awaitServing(awaited, timeout);
    } catch (LocalFaultException e) {
      for (LocalNode node : stopped) {
        node.stop(STOP_TIMEOUT);
      }
      throw e;
    } catch (UnavailableException late) {
      // The nodes keep running and may vote, so they must never be bootstrapped again.
      markBootstrapped();
      throw late;
    }
    markBootstrapped();
  }

  private void markBootstrapped() throws IOException {
    if (!file.bootstrapped()) {
      new ClusterFile(file.nodes(), true).write(directory);
    }
  }

  /**
   * Restarts a node and waits until it is ready.
   *
   * @param token the join token of a replacement node, or null to reuse the node's data
   * @param timeout the timeout, after which a node that is not ready is left running
   */
  void restart(LocalNode node, @Nullable String token, Duration timeout)
      throws IOException, InterruptedException {
    node.stop(STOP_TIMEOUT);
    node.ports().check("");
    node.launch(peers(), token == null ? List.of() : List.of("--join", token));
    awaitServing(List.of(node), timeout);
  }

  /** Stops the given nodes and returns those that were running. */
  List<LocalNode> stop(List<LocalNode> some) throws IOException, InterruptedException {
    var ran = new ArrayList<LocalNode>();
    for (LocalNode node : some) {
      if (node.stop(STOP_TIMEOUT)) {
        ran.add(node);
      }
    }
    return ran;
  }

  /**
   * Kills a node.
   *
   * @throws UnavailableException if it is not running
   */
  void kill(LocalNode node) throws IOException, InterruptedException {
    if (!node.kill(STOP_TIMEOUT)) {
      throw new UnavailableException(
          "%s is not running; start it with 'holdfast cluster restart %s'"
              .formatted(node.name(), node.name()));
    }
  }

  private List<String> peers() {
    return nodes.stream().map(node -> node.ports().peer()).toList();
  }

  private void awaitServing(List<LocalNode> some, Duration timeout)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    var waiting = new ArrayList<>(some);
    while (true) {
      for (LocalNode node : List.copyOf(waiting)) {
        if (node.isReady(probe)) {
          waiting.remove(node);
        }
      }
      if (waiting.isEmpty()) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new UnavailableException(
            ("%s: started but not ready after %s s; a majority of the nodes must be"
                    + " running. Check %s, or increase --wait")
                .formatted(joined(waiting), timeout.toSeconds(), waiting.get(0).log()));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
