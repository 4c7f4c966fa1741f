package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.FaultyPeers.NOBODY;
import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.Message;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linearizable reads on three voters, where the leader and one follower are a majority. */
@Timeout(120)
@Tag("G1")
@Tag("extended")
class ReadRoundsTest {
  /** A leader that hears nothing believes for this long that it leads. */
  private static final Duration ELECTION = Duration.ofSeconds(10);

  private final FaultyPeers peers = new FaultyPeers();
  private final CountDownLatch applying = new CountDownLatch(1);
  private final Map<Integer, Bucket> buckets = new TreeMap<>();
  private final TestCluster nodes;
  private int leader;
  private int follower;
  private int third;

  ReadRoundsTest(@TempDir Path folder) throws IOException {
    nodes = new TestCluster(folder, 4, ELECTION);
  }

  @BeforeEach
  void startThreeNodes() throws Exception {
    nodes.openGroupsWith(peers);
    var founders = nodes.addresses().headMap("n4");
    for (int number = 1; number <= 3; number++) {
      open(number, ClusterOptions.of("n" + number, founders).begin());
    }
    nodes.createBucket("B");
    leader = nodes.leader();
    follower = leader % 3 + 1;
    third = follower % 3 + 1;
    once(() -> bucket(leader).put("k", "old"));
    for (int number = 1; number <= 3; number++) {
      assertEquals("old", read(number));
    }
  }

  @AfterEach
  void stop() {
    applying.countDown();
    nodes.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReadAtAFollowerThatGetsNoHeartbeats(boolean olderLeader) throws Exception {
    peers.treatAsOlder(olderLeader ? Set.of(leader) : Set.of());
    peers.route((from, to, request) -> to == follower && isHeartbeat(request) ? NOBODY : to);

    for (int i = 0; i < 20; i++) {
      bucket(leader).put("k", "v" + i);
      assertEquals("v" + i, bucket(follower).get("k").orElseThrow().value().utf8());
    }
  }

  @Test
  void shouldNotConfirmAFollowersReadAtADeposedLeader() throws Exception {
    peers.holdApply(follower, applying);
    replaceLeaderSecretly();
    long replies = peers.directReplies() + peers.otherReplies();
    // As if the follower had voted, but not yet been told that its leader is gone.
    peers.route((from, to, request) ->
        from == follower && request instanceof ReadIndexRequest
            ? leader
            : cutOff(from, to, request));

    CompletableFuture<String> read = readLater(follower);
    Eventually.until(
        LONG,
        "replies of the old leader",
        () -> read.isDone() || peers.directReplies() + peers.otherReplies() > replies + 5);
    peers.route(FaultyPeers.DIRECT);
    applying.countDown();

    assertEquals("new", Eventually.within(LONG, read));
  }

  @Test
  void shouldKeepANewLeaderWhileAFollowerThatIsBehindReads() throws Exception {
    peers.holdApply(follower, applying);
    // The later entries report the first as committed, so the follower blocks in the old term.
    for (int i = 0; i < 10; i++) {
      bucket(leader).put("k", "held");
    }
    ClusterControl control = nodes.node("n" + third).cluster().orElseThrow();
    changeLeaderUntilTheFollowerKnows();
    long term = control.status().join().term();
    AtomicInteger reads = blockAppendsAndCountReads();
    once(() -> bucket(leader).put("k", "new"));
    reads.set(0);

    CompletableFuture<String> read = readLater(follower);
    Eventually.until(LONG, "a repeated read", () -> reads.get() > 1);
    peers.route(FaultyPeers.DIRECT);
    applying.countDown();

    assertEquals("new", Eventually.within(LONG, read));
    once(() -> bucket(follower).put("k", "last"));
    assertEquals(term, control.status().join().term());
  }

  @Test
  void shouldNotConfirmADeposedLeadersOwnRead() throws Exception {
    replaceLeaderSecretly();
    var sent = new AtomicInteger();
    peers.route((from, to, request) -> {
      if (from == leader && isHeartbeat(request) && isForRead(request)) {
        sent.incrementAndGet();
        return to;
      }
      return cutOff(from, to, request);
    });

    CompletableFuture<String> read = readLater(leader);
    Eventually.until(LONG, "several rounds", () -> read.isDone() || sent.get() > 10);
    peers.route(FaultyPeers.DIRECT);

    assertEquals("new", Eventually.within(LONG, read));
  }

  @Test
  void shouldSkipHeartbeatsOnlyWhileThereAreThreeVoters() throws Exception {
    assertTrue(readsDirectly(follower));
    ClusterControl control = nodes.node("n" + leader).cluster().orElseThrow();
    InetSocketAddress spare = Objects.requireNonNull(nodes.addresses().get("n4"));
    String address = spare.getHostString() + ":" + spare.getPort();

    open(4, ClusterOptions.join("n4", once(() -> Waiting.on(control.add("n4", address)))));
    Eventually.until(
        LONG,
        "four voters",
        () ->
            control.status().join().nodes().stream().filter(n -> n.role() == Role.FOLLOWER).count()
                == 3);
    assertEquals("old", read(4));
    assertEquals(List.of(false, false), List.of(readsDirectly(follower), readsDirectly(4)));

    once(() -> Waiting.on(control.remove("n" + third).thenApply(done -> true)));
    nodes.stop(third);
    nodes.stop(follower);
    Eventually.until(LONG, "a direct read at the new voter", () -> readsDirectly(4));
  }

  private boolean readsDirectly(int node) throws Exception {
    long before = peers.directReplies();
    assertEquals("old", read(node));
    return peers.directReplies() > before;
  }

  /** A write needs only one follower, and a candidate that lacks an entry loses the election. */
  private void makeTheThirdNodeElectable() throws Exception {
    peers.route(this::withholdFromFollower);
    awaitRepliesToTheLeader(follower);
    Eventually.until(LONG, "the whole log at the candidate", () -> peers.hasLongestLog(third));
  }

  private void awaitRepliesToTheLeader(int node) throws Exception {
    Eventually.until(LONG, "the replies of n" + node, () -> !peers.awaitsReply(leader, node));
  }

  private int withholdFromFollower(int from, int to, Message request) {
    boolean append = request instanceof AppendEntriesRequest;
    return from == leader && to == follower && append ? NOBODY : to;
  }

  private void replaceLeaderSecretly() throws Exception {
    makeTheThirdNodeElectable();
    peers.route(this::cutOff);
    // The reply to an append that is still on its way would reveal the new term.
    awaitRepliesToTheLeader(third);
    peers.depose(leader, third);
    Eventually.once(LONG, HoldfastException.class, () -> bucket(third).put("k", "new"));
  }

  private int cutOff(int from, int to, Message request) {
    return from == leader || to == leader ? NOBODY : to;
  }

  private static boolean isHeartbeat(Message request) {
    return request instanceof AppendEntriesRequest append
        && append.getEntriesCount() == 0
        && !append.hasData();
  }

  private static boolean isForRead(Message heartbeat) {
    return ((AppendEntriesRequest) heartbeat).getPrevLogIndex() == 0;
  }

  private CompletableFuture<String> readLater(int node) {
    var result = new CompletableFuture<String>();
    new Thread(
            () -> {
              try {
                result.complete(read(node));
              } catch (Exception | AssertionError e) {
                result.completeExceptionally(e);
              }
            })
        .start();
    return result;
  }

  private String read(int node) throws Exception {
    Bucket bucket = bucket(node);
    return once(() -> bucket.get("k")).orElseThrow().value().utf8();
  }

  /** Opened once, because opening a bucket is itself a linearizable read. */
  private Bucket bucket(int node) throws Exception {
    if (!buckets.containsKey(node)) {
      buckets.put(node, once(() -> nodes.store(node).bucket("B")));
    }
    return Objects.requireNonNull(buckets.get(node));
  }

  private void open(int number, ClusterOptions cluster) {
    nodes.open("n" + number, nodes.directory(number), cluster, options -> options);
  }

  private void changeLeaderUntilTheFollowerKnows() throws Exception {
    makeTheThirdNodeElectable();
    var appends = new AtomicInteger();
    peers.route((from, to, request) -> {
      if (from == third && to == follower && request instanceof AppendEntriesRequest) {
        appends.incrementAndGet();
      }
      return withholdFromFollower(from, to, request);
    });
    peers.depose(leader, third);
    Eventually.until(LONG, "the new leader at the follower", () -> appends.get() > 2);
  }

  private AtomicInteger blockAppendsAndCountReads() {
    // From here on, only the reply to a read reports commits to the follower.
    var reads = new AtomicInteger();
    peers.route((from, to, request) -> {
      if (from == follower && request instanceof ReadIndexRequest) {
        reads.incrementAndGet();
      }
      return to == follower && request instanceof AppendEntriesRequest ? NOBODY : to;
    });
    return reads;
  }
}
