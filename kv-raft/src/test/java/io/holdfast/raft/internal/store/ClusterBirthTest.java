package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two clusters that were created on the same addresses, and directories from the other one.
 */
@Tag("G13")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class ClusterBirthTest {
  /** Long enough that a busy machine causes no new election. */
  private static final Duration ELECTION = Duration.ofSeconds(1);

  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir Path folder = Path.of("");
  private final Map<String, InetSocketAddress> addresses = new TreeMap<>();
  private final Map<String, KeyValueStore> stores = new TreeMap<>();

  @BeforeEach
  void findPorts() throws IOException {
    var names = NAMES.iterator();
    for (InetSocketAddress free : OwnAddress.choose().free(3)) {
      addresses.put(names.next(), free);
    }
  }

  @AfterEach
  void stop() {
    stores.values().forEach(KeyValueStore::close);
  }

  private ClusterOptions options(String name) {
    return ClusterOptions.of(name, addresses).electionTimeout(ELECTION);
  }

  private void open(String name, String cluster, ClusterOptions options) {
    Path directory = folder.resolve(cluster).resolve(name);
    stores.put(name, DurableStore.open(DurableStoreOptions.at(directory).cluster(options).build()));
  }

  private KeyValueStore store(String name) {
    return Objects.requireNonNull(stores.get(name));
  }

  private void begin(String cluster) throws Exception {
    for (String name : NAMES) {
      open(name, cluster, options(name).begin());
    }
    Bucket bucket = once(() -> store("n1").createBucket(BucketConfig.of("B")));
    for (int i = 0; i < 5; i++) {
      TestCluster.putOrFind(bucket, cluster + i, "v");
    }
  }

  private int count(String name, String cluster) throws Exception {
    return (int)
        once(() -> store(name).bucket("B").keys()).items().stream()
            .filter(key -> key.startsWith(cluster))
            .count();
  }

  @Test
  void shouldSeparateTwoClustersBootstrappedOnTheSameAddresses() throws Exception {
    begin("old");
    stop();
    // Once more, for a later term than the next cluster has.
    for (String name : NAMES) {
      open(name, "old", options(name));
    }
    once(() -> store("n1").bucket("B").put("old", "later"));
    stop();
    begin("new");
    store("n3").close();

    try (var log = new LogText()) {
      open("n3", "old", options("n3"));
      Eventually.until(
          LONG, "both refuse it", () -> log.lines("rejected n3: the peer belongs to cluster") >= 2);
      Eventually.until(
          LONG,
          "it refuses both",
          () -> log.lines("rejected n1: the peer belongs to cluster") >= 1);
    }

    KeyValueStore other = store("n3");
    assertThrows(UnavailableException.class, () -> other.bucket("B").put("k", "v"));
    for (String name : List.of("n1", "n2")) {
      assertEquals(5, count(name, "new"), name);
      assertEquals(0, count(name, "old"), name);
    }
    // With its own directory, it rejoins the cluster.
    other.close();
    open("n3", "new", options("n3"));
    assertEquals(5, count("n3", "new"));
  }

  /** As when {@code --new-cluster} is left in the script that starts it. */
  @Test
  void shouldRejectAWipedInitialMemberEvenIfItRequestsANewCluster() throws Exception {
    begin("one");
    store("n3").close();
    for (int i = 0; i < 5; i++) {
      TestCluster.putOrFind(once(() -> store("n1").bucket("B")), "while-away" + i, "v");
    }
    stop();

    open("n3", "one", options("n3").begin());
    String end =
        TestCluster.endOf(() -> {
          open("n2", "empty", options("n2").begin());
          return store("n2");
        });

    assertTrue(end.contains("cluster heal"), end);
    assertTrue(refusal(store("n3")).contains("try again"), refusal(store("n3")));
    open("n1", "one", options("n1").begin());
    assertEquals(5, count("n3", "while-away"));
  }

  private static String refusal(KeyValueStore store) {
    var refused =
        assertThrows(HoldfastException.class, () -> store.createBucket(BucketConfig.of("C")));
    return String.valueOf(refused.getMessage());
  }

  /** Directories that were made before clusters had an id of their own. */
  @Test
  void shouldOpenDirectoriesWithoutABootstrapRecord() throws Exception {
    begin("one");
    stop();
    forgetBegin("one");

    for (String name : NAMES) {
      open(name, "one", options(name));
    }

    assertEquals(5, count("n2", "one"));
  }

  @Test
  void shouldNotBootstrapANewClusterWithAnOldClustersDirectory() throws Exception {
    begin("old");
    stop();
    forgetBegin("old");

    open("n1", "new", options("n1").begin());
    open("n2", "new", options("n2").begin());
    try (var log = new LogText()) {
      open("n3", "old", options("n3").begin());
      Eventually.until(
          LONG,
          "all say why",
          () -> log.lines("rejected n3: the nodes are bootstrapping different clusters") >= 2);
    }
    KeyValueStore early = store("n1");
    assertThrows(UnavailableException.class, () -> early.createBucket(BucketConfig.of("B")));

    store("n3").close();
    open("n3", "new", options("n3").begin());
    once(() -> store("n1").createBucket(BucketConfig.of("B")));
    assertEquals(0, count("n3", "old"));
  }

  private void forgetBegin(String cluster) {
    for (String name : NAMES) {
      Path directory = folder.resolve(cluster).resolve(name);
      var identity = DataDirectory.identityAt(directory, Disk.real()).orElseThrow();
      try (var older = DataDirectory.open(directory, identity)) {
        assertTrue(older.birth().startsWith("begun "), older.birth());
        older.born("");
      }
    }
  }

  @Test
  void shouldBootstrapOnlyWhenAllNodesArePresent() throws Exception {
    open("n1", "one", options("n1").begin());
    open("n3", "one", options("n3").begin());
    KeyValueStore early = store("n1");
    assertThrows(UnavailableException.class, () -> early.createBucket(BucketConfig.of("B")));
    // It keeps what it has learned by then.
    early.close();
    open("n1", "one", options("n1"));

    open("n2", "one", options("n2").begin());

    once(() -> store("n1").createBucket(BucketConfig.of("B")));
  }

  /** It would bring its standalone writes into the cluster. */
  @Test
  void shouldRejectStandaloneUseOfAClusterDirectoryEvenBeforeBootstrap() {
    open("n1", "one", options("n1").begin());
    store("n1").close();

    var refused =
        assertThrows(
            DirectoryRefusedException.class,
            () ->
                DurableStore.open(
                    DurableStoreOptions.at(folder.resolve("one").resolve("n1")).build()));

    assertTrue(message(refused).contains("created for a cluster node"), message(refused));
  }

  /** It would elect itself, and acknowledge what the others never get. */
  @Test
  void shouldKeepAnInitialMemberInItsClusterWhenRestartedWithAOneNodeList() throws Exception {
    for (String name : NAMES) {
      // Nobody is elected before all have begun, and the first one is closed.
      open(name, "one", options(name).electionTimeout(Duration.ofSeconds(8)).begin());
    }
    Eventually.until(
        LONG,
        "all to have begun",
        () -> NAMES.stream().allMatch(name -> birth(name).startsWith("begun ")));
    store("n1").close();
    once(() -> store("n2").createBucket(BucketConfig.of("B")));

    var alone = Map.of("n1", Objects.requireNonNull(addresses.get("n1")));
    open("n1", "one", ClusterOptions.of("n1", alone).electionTimeout(ELECTION));

    Bucket bucket = once(() -> store("n1").bucket("B"));
    TestCluster.putOrFind(bucket, "key", "v");
    assertTrue(store("n2").bucket("B").get("key").isPresent());
  }

  private String birth(String name) {
    Path identity = folder.resolve("one").resolve(name).resolve("identity");
    try {
      String text = Files.readString(identity, StandardCharsets.ISO_8859_1);
      return text.contains("begun ") ? text.substring(text.indexOf("begun ")) : "";
    } catch (IOException beingReplaced) {
      return "";
    }
  }

  /** Guarantee G16: a failed sync is never tried again. */
  @Test
  void shouldStopAnInitialMemberThatCannotStoreItsBootstrapRecord() throws Exception {
    var failing = new AtomicBoolean();
    var fatal = new CompletableFuture<Throwable>();
    var disk =
        new ForwardingDisk(Disk.real()) {
          @Override
          public void syncFolder(Path at) throws IOException {
            if (at.endsWith("n1") && failing.getAndSet(false)) {
              throw new IOException("planted");
            }
            super.syncFolder(at);
          }
        };
    stores.put(
        "n1",
        DurableStore.open(
            DurableStoreOptions.at(folder.resolve("one").resolve("n1"))
                .cluster(options("n1").begin())
                .disk(disk)
                .onFatal(fatal::complete)
                .build()));
    failing.set(true);
    open("n2", "one", options("n2").begin());
    open("n3", "one", options("n3").begin());

    assertInstanceOf(StorageFaultException.class, Eventually.within(LONG, fatal));
  }

  private static String message(Throwable failure) {
    return String.valueOf(failure.getMessage());
  }
}
