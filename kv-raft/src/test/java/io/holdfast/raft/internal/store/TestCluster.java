package io.holdfast.raft.internal.store;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Assertions;

/**
 * Durable stores in this JVM that are the nodes {@code n1}, {@code n2} and so on of one cluster,
 * each with its own files, over TCP. Confined to one thread.
 */
final class TestCluster implements AutoCloseable {
  /** Outlasts many elections. */
  static final Duration LONG = Duration.ofSeconds(40);

  /** Long enough that a busy machine causes no new election. */
  private static final Duration ELECTION = Duration.ofSeconds(1);

  private final Path folder;
  private final Duration election;
  private final SortedMap<String, InetSocketAddress> addresses = new TreeMap<>();
  private final Map<String, DurableNode> nodes = new TreeMap<>();
  private ConsensusGroup.Opener opener = ConsensusGroups::open;

  /** Finds ports for {@code size} nodes; none runs yet. */
  TestCluster(Path folder, int size) throws IOException {
    this(folder, size, ELECTION);
  }

  /** The same with another election time-out. */
  TestCluster(Path folder, int size, Duration election) throws IOException {
    this.folder = folder;
    this.election = election;
    for (InetSocketAddress free : OwnAddress.choose().free(size)) {
      addresses.put("n" + (addresses.size() + 1), free);
    }
  }

  /** Starts a new cluster on all nodes. */
  TestCluster begin(UnaryOperator<DurableStoreOptions.Builder> more) {
    for (int number = 1; number <= addresses.size(); number++) {
      begin(number, more);
    }
    return this;
  }

  /** Starts one node of a new cluster. It serves once the others have started too. */
  void begin(int number, UnaryOperator<DurableStoreOptions.Builder> more) {
    String name = "n" + number;
    open(name, directory(number), ClusterOptions.of(name, addresses).begin(), more);
  }

  /** Opens a node again. */
  void open(int number, UnaryOperator<DurableStoreOptions.Builder> more) {
    open("n" + number, directory(number), ClusterOptions.of("n" + number, addresses), more);
  }

  /** Opens a node with the options {@code cluster}. */
  void open(
      String name,
      Path directory,
      ClusterOptions cluster,
      UnaryOperator<DurableStoreOptions.Builder> more) {
    var options = DurableStoreOptions.at(directory).cluster(cluster.electionTimeout(election));
    nodes.put(name, DurableStore.openNode(more.apply(options).build(), opener));
  }

  /** Where the nodes listen for each other, by name. */
  SortedMap<String, InetSocketAddress> addresses() {
    return Collections.unmodifiableSortedMap(addresses);
  }

  void openGroupsWith(ConsensusGroup.Opener other) {
    opener = other;
  }

  Path directory(int number) {
    return folder.resolve("n" + number);
  }

  /** Returns the most recently opened instance of a node. */
  DurableNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  KeyValueStore store(int number) {
    return node("n" + number).store();
  }

  /** Stops a node, which may be restarted later. */
  void stop(int number) {
    store(number).close();
  }

  /** Returns the leader's number, as the first node reports it. */
  int leader() throws Exception {
    ClusterControl control = node("n1").cluster().orElseThrow();
    var leader = new AtomicInteger();
    Eventually.until(
        LONG,
        "a leader",
        () -> {
          ClusterStatus status = Eventually.within(LONG, control.status());
          status.leader().ifPresent(found -> leader.set(found.number()));
          return leader.get() > 0;
        });
    return leader.get();
  }

  /**
   * Retries {@code step} until the cluster serves. Any failure other than a refusal is an error.
   */
  static <T> T once(Eventually.Step<T> step) throws Exception {
    return Eventually.once(LONG, UnavailableException.class, step);
  }

  /** Creates a bucket despite a request timeout that the first election may use up. */
  void createBucket(String name) throws Exception {
    Eventually.once(
        LONG, HoldfastException.class, () -> store(1).openOrCreateBucket(BucketConfig.of(name)));
  }

  /** Writes a unique key. After an unknown outcome it reads the key, as the error advises. */
  static long putOrFind(Bucket bucket, String key, String value) throws Exception {
    return once(() -> {
      try {
        return bucket.put(key, value);
      } catch (IndeterminateException unknown) {
        return once(() -> bucket.get(key).map(Entry::revision)).orElse(-1L);
      }
    });
  }

  /** Returns the error of a node that the others refuse. It stops while it opens, or soon after. */
  static String endOf(Eventually.Step<KeyValueStore> opening) throws Exception {
    try (KeyValueStore opened = opening.run()) {
      Eventually.until(
          LONG, "the node to stop", () -> refusal(opened) instanceof StoreClosedException);
      return String.valueOf(refusal(opened).getMessage());
    } catch (UnavailableException stopped) {
      return String.valueOf(stopped.getMessage());
    }
  }

  private static HoldfastException refusal(KeyValueStore at) {
    return Assertions.assertThrows(
        HoldfastException.class, () -> at.createBucket(BucketConfig.of("refused")));
  }

  /** Stops all running nodes. */
  @Override
  public void close() {
    nodes.values().forEach(node -> node.store().close());
  }
}
