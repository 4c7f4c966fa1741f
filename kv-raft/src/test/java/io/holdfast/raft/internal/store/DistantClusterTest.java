package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.link.ReplicationWindows;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks linearizability and write order. Each fault begins while batches overlap. */
@Tag("G1")
@Tag("G51")
@Tag("extended")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DistantClusterTest {
  private static final int ROUNDS =
      Integer.getInteger("holdfast.distant.rounds", TestDepth.of(1, 20));

  private final DistantPeers peers = new DistantPeers();
  private final List<FaultyDisk> disks = new ArrayList<>();
  private final List<Bucket> buckets = new ArrayList<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(peers));
  @TempDir private Path folder;
  private TestCluster cluster;
  private RandomCalls calls;

  static IntStream voters() {
    return TestDepth.isSoak() ? IntStream.of(3, 5) : IntStream.of(5);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @ParameterizedTest
  @MethodSource("voters")
  void shouldKeepOrderThroughATransferAThinLinkAndALostLeader(int voters) throws Exception {
    start(voters);
    for (int round = 0; round < ROUNDS; round++) {
      transferTo(follower());
      peers.awaitOverlap();

      int thin = follower();
      peers.throttle(thin, 8_000);
      peers.awaitOverlap();
      peers.throttle(thin, Long.MAX_VALUE);

      int lost = peers.leader();
      peers.isolate(lost);
      Eventually.until(LONG, "another leader", () -> peers.leader() != lost);
      peers.isolate(0);
      peers.awaitOverlap();
    }
    assertEquals(List.of(), calls.violations());
  }

  @Test
  @Tag("G15")
  void shouldKeepOrderWhenTheLeadersDiskFills() throws Exception {
    start(3);
    int full = peers.leader();
    Bucket other = buckets.get(follower() - 1);
    FaultyDisk disk = disks.get(full - 1);
    Bytes large = Bytes.wrap(new byte[1_000_000]);

    disk.capacity(disk.used());
    // Fills the current segment and the spare one.
    for (int i = 0; i <= 2 * LogOptions.SEGMENT_BYTES / large.length(); i++) {
      Eventually.once(LONG, HoldfastException.class, () -> other.put("large", large));
    }
    Eventually.until(LONG, "another leader", () -> peers.leader() != full);
    peers.awaitOverlap();

    disk.capacity(Long.MAX_VALUE);
    assertEquals(List.of(), calls.violations());
  }

  /** An append that waits for space blocks the follower's disk queue in the same way. */
  @Test
  @Tag("G15")
  @Tag("soak")
  void shouldFillTheWideWindowOfABlockedFollowerOnlyOnce() throws Exception {
    start(3);
    int blocked = follower();
    var gate = new CountDownLatch(1);
    opened.push(gate::countDown);
    long since = System.nanoTime();

    disks.get(blocked - 1).holdWrites(gate);
    Eventually.pass(Duration.ofSeconds(12));
    peers.awaitOverlap();

    // Two more appends follow each timeout, which takes at least 3 s.
    int queued = peers.unansweredAppends(blocked);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - since);
    assertTrue(queued <= ReplicationWindows.WIDE + 1 + seconds, queued + " appends are queued");
    gate.countDown();
    assertEquals(List.of(), calls.violations());
  }

  private void start(int voters) throws Exception {
    cluster = new TestCluster(folder, voters);
    opened.push(cluster);
    cluster.openGroupsWith(peers);
    for (int number = 1; number <= voters; number++) {
      var disk = FaultyDisk.withCapacity(Long.MAX_VALUE);
      disks.add(disk);
      cluster.begin(number, options -> options.disk(disk).fsync(Fsync.RELAXED));
    }
    cluster.createBucket("B");
    while (buckets.size() < voters) {
      buckets.add(TestCluster.once(() -> cluster.store(buckets.size() + 1).bucket("B")));
    }
    calls = new RandomCalls(buckets, peers::leader);
    opened.push(calls);
    peers.awaitOverlap();
  }

  private int follower() {
    return peers.leader() % buckets.size() + 1;
  }

  private void transferTo(int next) throws Exception {
    var control = cluster.node("n" + next).cluster().orElseThrow();
    Eventually.until(
        LONG,
        "the transfer",
        () -> {
          Eventually.within(LONG, control.transfer("n" + next).handle((done, refused) -> true));
          return peers.leader() == next;
        });
  }
}
