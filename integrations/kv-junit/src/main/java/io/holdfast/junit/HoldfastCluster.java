package io.holdfast.junit;

import io.holdfast.junit.internal.HeldLocks;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.OwnAddress;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-process cluster of three nodes, {@code n1} to {@code n3}. Each has a temporary data
 * directory and accepts NATS clients. The cluster is available while two nodes are running. Not
 * thread-safe.
 */
public final class HoldfastCluster implements AutoCloseable {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  /** An election takes a second or two, but much longer on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final long POLL_MILLIS = 10;

  private final Path folder;
  private final Map<String, InetSocketAddress> peers = new TreeMap<>();
  private final Map<String, InetSocketAddress> clients = new TreeMap<>();
  private final Map<String, HoldfastNode> running = new TreeMap<>();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private @Nullable KeyValueStore remote;

  private HoldfastCluster(Path folder, List<InetSocketAddress> free) {
    this.folder = folder;
    for (int i = 0; i < NAMES.size(); i++) {
      peers.put(NAMES.get(i), free.get(i));
      clients.put(NAMES.get(i), free.get(NAMES.size() + i));
    }
  }

  /** Starts a cluster and waits for a leader. */
  static HoldfastCluster start() {
    HoldfastCluster cluster;
    try {
      cluster = new HoldfastCluster(Files.createTempDirectory("holdfast-cluster"), addresses());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot allocate a directory and ports for the test cluster", e);
    }
    try {
      NAMES.forEach(name -> cluster.running.put(name, cluster.node(name).newCluster().start()));
      cluster.leader();
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  private static List<InetSocketAddress> addresses() throws IOException {
    try {
      return OwnAddress.choose().free(2 * NAMES.size());
    } catch (IOException onlyOneLoopbackAddress) {
      return OwnAddress.shared().free(2 * NAMES.size());
    }
  }

  private HoldfastNode.Builder node(String name) {
    InetSocketAddress serving = address(name);
    return HoldfastNode.builder()
        .data(folder.resolve(name))
        .node(name)
        .cluster(peers)
        .listen(serving.getHostString(), serving.getPort());
  }

  private InetSocketAddress address(String name) {
    InetSocketAddress found = clients.get(name);
    if (found == null) {
      throw new InvalidArgumentException("unknown node '" + name + "': expected one of " + NAMES);
    }
    return found;
  }

  /** {@return the comma-separated NATS URLs of all nodes} */
  public String url() {
    return String.join(",", NAMES.stream().map(this::url).toList());
  }

  private String url(String node) {
    InetSocketAddress at = address(node);
    return "nats://" + at.getAddress().getHostAddress() + ":" + at.getPort();
  }

  /**
   * Returns a client that fails over between nodes and waits up to a minute for an election.
   *
   * @return the store, which is closed after the test
   * @throws InterruptedException if interrupted while waiting
   */
  public KeyValueStore store() throws InterruptedException {
    if (remote == null) {
      String[] urls = NAMES.stream().map(this::url).toArray(String[]::new);
      remote =
          RemoteStore.connect(
              RemoteOptions.to(urls).requestTimeout(TIMEOUT).meters(meters).build());
    }
    return remote;
  }

  /**
   * Finds the leader, waiting for an election if necessary.
   *
   * @return the leader's name
   * @throws UnavailableException if there is no leader within a minute, as when two nodes are
   *     stopped
   */
  public String leader() {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - end < 0) {
      for (HoldfastNode node : running.values()) {
        Optional<String> leader = leaderAsSeenBy(node).filter(running::containsKey);
        if (leader.isPresent()) {
          return leader.get();
        }
      }
      pause();
    }
    throw new UnavailableException(
        "no leader was elected within "
            + TIMEOUT.toSeconds()
            + " s; running nodes: "
            + running.keySet());
  }

  private static Optional<String> leaderAsSeenBy(HoldfastNode node) {
    try {
      ClusterStatus status =
          node.cluster().orElseThrow().status().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return status.leader().filter(NodeStatus::answers).map(NodeStatus::name);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while looking for the leader", e);
    } catch (ExecutionException | TimeoutException knowsOfNone) {
      return Optional.empty();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while waiting for a leader", e);
    }
  }

  /**
   * Stops the leader gracefully; the other nodes elect a new one.
   *
   * @return the name of the stopped node
   */
  public String stopLeader() {
    String leader = leader();
    stop(leader);
    return leader;
  }

  /**
   * Halts the leader as if its process were killed, with no leadership transfer and no replies to
   * its clients. The other nodes start an election after the election timeout of 1.5 s.
   *
   * @return the name of the killed node, which {@link #start(String)} can restart
   */
  public String killLeader() {
    String leader = leader();
    kill(leader);
    return leader;
  }

  /**
   * Halts a node as if its process were killed. Does nothing if it is already stopped.
   *
   * @param node the node's name
   * @throws InvalidArgumentException if there is no such node
   */
  public void kill(String node) {
    end(node, HoldfastNode::halt);
  }

  /**
   * Stops a node gracefully and keeps its data. Does nothing if it is already stopped.
   *
   * @param node the node's name
   * @throws InvalidArgumentException if there is no such node
   */
  public void stop(String node) {
    end(node, HoldfastNode::close);
  }

  private void end(String node, Consumer<HoldfastNode> how) {
    address(node);
    HoldfastNode ended = running.remove(node);
    if (ended != null) {
      how.accept(ended);
    }
  }

  /**
   * Restarts a stopped node with its data. Does nothing if it is running.
   *
   * @param node the node's name
   * @throws InvalidArgumentException if there is no such node
   */
  public void start(String node) {
    if (!running.containsKey(node)) {
      running.put(node, node(node).start());
    }
  }

  /** Returns the held locks, or an empty list if there is no quorum to read them. */
  List<String> heldLocks() throws InterruptedException {
    if (running.size() <= NAMES.size() / 2) {
      return List.of();
    }
    try {
      return HeldLocks.in(Objects.requireNonNull(running.get(leader())).store());
    } catch (UnavailableException electing) {
      return List.of();
    }
  }

  /**
   * Returns the number of open watches on {@link #store} as one element, or an empty list if none.
   */
  List<String> openWatches() {
    Gauge open = meters.find("holdfast.remote.watch.open").gauge();
    return open == null || open.value() == 0 ? List.of() : List.of("" + (long) open.value());
  }

  /** Stops all nodes and deletes their data. Called automatically after the test. */
  @Override
  public void close() {
    if (remote != null) {
      remote.close();
    }
    NAMES.forEach(this::stop);
    try (var files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the test cluster's files in " + folder + " could not be deleted", e);
    }
  }
}
