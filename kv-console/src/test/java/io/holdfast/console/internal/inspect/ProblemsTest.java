package io.holdfast.console.internal.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.cluster.RestartReport.Trust;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemsTest {
  private final HoldfastNode node = HoldfastNode.builder().memory().start();
  private final KeyValueStore store = node.store();
  private final Locks locks = Locks.on(store);

  @AfterEach
  void close() {
    locks.close();
    node.close();
  }

  /** Each step is the key of a hold or ticket, and the thread that wrote it. */
  @ParameterizedTest
  @CsvSource({
    "lock.x:a lock.y:b queue.y.s.1:a queue.x.s.2:b, 1",
    "lock.x:a lock.y:b queue.y.s.1:a, 0",
    "queue.y.s.1:a lock.x:a lock.y:b queue.x.s.2:b, 0",
    "lock.x:a lock.y:b lock.z:c queue.y.s.1:a queue.x.s.2:b queue.x.s.3:c, 1",
    "lock.x:a lock.y:b queue.x.s.1:a queue.y.s.2:b, 2",
    "rw.x.held.reader.1:c rw.x.held.reader.2:a lock.y:b queue.y.s.3:a rw.x.queue.writer.4:b, 1",
    "rw.x.held.reader.1:a lock.y:b queue.y.s.2:a rw.x.queue.reader.3:b, 0",
    "rw.x.held.writer.1:a lock.y:b queue.y.s.2:a rw.x.queue.reader.3:b, 1",
    "semaphore.x.held.1:a lock.y:b queue.y.s.2:a semaphore.x.queue.3:b, 0",
    "semaphore.x.held.1:a semaphore.x.held.2:c lock.y:b queue.y.s.3:a semaphore.x.queue.4:b, 0",
    "semaphore.x.held.1:a semaphore.x.held.2:b semaphore.x.queue.3:a semaphore.x.queue.4:b, 1"
  })
  void shouldDetectEveryDeadlockWithoutFalsePositives(String steps, int deadlocks)
      throws Exception {
    plant("locks", steps);
    assertEquals(deadlocks, kinds(Duration.ZERO).stream().filter(Kind.DEADLOCK::equals).count());
  }

  @Test
  void shouldReportALeaderlessElectionButNotALongLeadership() throws Exception {
    plant("elections", "lock.led:a queue.led.s.1:b");
    assertEquals(List.of(), kinds(Duration.ofDays(1)));
    plant("elections", "queue.vacant.s.1:c");
    assertEquals(List.of(Kind.ELECTION_NO_LEADER), kinds(Duration.ZERO));
  }

  @Test
  void shouldReportAForeignKeyThatBlocksAWaiter() throws Exception {
    plant("locks", "queue.x.s.1:a");
    store.bucket("locks").put("lock.x", "by hand");
    assertEquals(List.of(Kind.LOCK_FOREIGN), kinds(Duration.ZERO));
  }

  @Test
  void shouldLimitListedProblemsPerKindAndShellQuoteLockNames() throws Exception {
    locks.mutex("a'; reboot").acquire(Duration.ofMinutes(1));
    for (int i = 0; i < Problems.MAX_LISTED + 2; i++) {
      plant("locks", "lock.x" + i + ":a");
    }
    Problems problems = check(Duration.ofHours(1));
    problems.checkQuota(new QuotaStatus(2, 1, false), List.of());
    assertEquals(3, problems.omitted());
    assertEquals(Kind.STORE_FULL, problems.list().get(0).kind());
    assertEquals("holdfast lock why 'a'\\''; reboot'", problems.list().get(1).command());
  }

  @ParameterizedTest
  @CsvSource({
    "FOLLOWER, true, true, 99000, ''",
    "FOLLOWER, true, true, 90000, node-lagging",
    "FOLLOWER, true, false, 100000, node-not-ready",
    "FOLLOWER, false, false, 0, node-down",
    "JOINING, false, false, 0, node-changing"
  })
  void shouldDeriveNodeProblemsFromTheClusterStatus(
      Role role, boolean up, boolean ready, long applied, String expected) {
    var problems = new Problems();
    problems.checkNodes(
        new ClusterStatus(
            "c",
            1,
            1,
            List.of(
                new NodeStatus("n1", 1, 0, "a:1", Role.LEADER, true, 100_000, "", "", true, false),
                new NodeStatus("n2", 2, 0, "a:2", role, up, applied, "", "", ready, false))));
    assertEquals(
        expected, String.join(",", problems.list().stream().map(p -> p.kind().id()).toList()));
    assertEquals(
        expected.equals("node-down"),
        problems.list().stream().anyMatch(p -> p.remedy().contains("'holdfast cluster heal n2'")));
  }

  @ParameterizedTest
  @CsvSource({
    "10, 256, holdfast quota 21m, raise the quota",
    "64, 256, holdfast quota 85m, raise the quota",
    "85, 256, holdfast quota, heap of 684 MiB (the smallest has 256 MiB)",
    "85, 256, holdfast quota, largest buckets: 'data'",
    "10, 0, holdfast quota, if every node has a heap of 84 MiB"
  })
  void shouldSuggestAQuotaOfAtMostAThirdOfTheHeap(
      long usedMib, long heapMib, String command, String remedy) throws Exception {
    store.createBucket(BucketConfig.of("cache"));
    store.createBucket(BucketConfig.of("data")).put("key", "value");
    var problems = new Problems();

    problems.checkQuota(
        new QuotaStatus(usedMib << 20, usedMib << 20, false, heapMib << 20), store.buckets());

    Problem full = problems.list().get(0);
    assertEquals(command, full.command());
    assertTrue(full.remedy().contains(remedy), full.remedy());
  }

  @Test
  void shouldReportANodeWithASlowDisk() {
    var problems = new Problems();
    var node = new NodeStatus("n1", 1, 0, "a:1", Role.LEADER, true, 1, "", "", true, true);

    problems.checkNodes(new ClusterStatus("c", 1, 1, List.of(node)));

    assertEquals(
        List.of("node-slow-disk n1"),
        problems.list().stream().map(p -> p.kind().id() + " " + p.name()).toList());
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 0"})
  void shouldReportABrokenLinkOnlyBetweenNodesThatAnswer(boolean answers, int expected) {
    var problems = new Problems();
    var first = new NodeStatus("n1", 1, 0, "a:1", Role.LEADER, true, 1, "", "", true, false);
    var second =
        new NodeStatus("n2", 2, 0, "a:2", Role.FOLLOWER, answers, 1, "", "", answers, false);

    problems.checkRestarts(
        new ClusterStatus("c", 1, 1, List.of(first, second)),
        List.of(
            new RestartReport("n1", List.of("n2"), "", Trust.NONE, Trust.NONE),
            new RestartReport("n2", List.of("n1"), "", Trust.NONE, Trust.NONE)));

    assertEquals(expected, problems.count(Kind.NODE_LINK_BROKEN));
  }

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN, false, n1, node-link-broken",
    "UNKNOWN, false, n9, no-leader node-down",
    "UNKNOWN, true, n1, no-leader",
    "LEADER, true, n1, ''"
  })
  void shouldDistinguishAnUnreachableLeaderFromNone(
      Role role, boolean answers, String sender, String expected) {
    var problems = new Problems();
    var first = new NodeStatus("n1", 1, 0, "a:1", role, answers, 1, "", "", answers, false);
    var second = new NodeStatus("n2", 2, 0, "a:2", Role.UNKNOWN, true, 1, "", "", true, false);
    problems.checkNodes(new ClusterStatus("c", 1, 1, List.of(first, second)));
    problems.checkFindings(List.of(new NodeFinding("n2", NodeFinding.ACTIVE_LEADER, sender)));

    assertEquals(
        expected, String.join(" ", problems.list().stream().map(p -> p.kind().id()).toList()));
    assertEquals(0, problems.omitted());
    assertEquals(role != Role.LEADER, problems.lacksLeader());
  }

  /** Writes holds and tickets as lock clients do. Every semaphore has two permits. */
  private void plant(String bucket, String steps) throws Exception {
    var target = store.openOrCreateBucket(BucketConfig.of(bucket));
    for (String step : steps.split(" ", -1)) {
      String[] parts = step.split(":", -1);
      String leaseKey = "lease." + parts[0];
      var lease =
          new LeaseRef(
              leaseKey,
              target.put(leaseKey, Bytes.EMPTY, WriteOptions.DEFAULT.ttl(Duration.ofHours(1))));
      Headers headers =
          new LockRecord(parts[1].repeat(32), lease, parts[1], Bytes.EMPTY, Purpose.LOCK)
              .put(parts[0])
              .headers();
      target.put(
          parts[0],
          Bytes.EMPTY,
          WriteOptions.DEFAULT.ownedBy(lease).headers(headers.plus("Semaphore-Permits", "2")));
    }
  }

  private List<Kind> kinds(Duration later) throws InterruptedException {
    return check(later).list().stream().map(Problem::kind).toList();
  }

  private Problems check(Duration later) throws InterruptedException {
    var problems = new Problems();
    problems.checkBuckets(
        new Buckets() {
          @Override
          public List<BucketConfig> list() throws InterruptedException {
            return store.buckets().stream().map(BucketStatus::config).toList();
          }

          @Override
          public Bucket open(String bucket) throws InterruptedException {
            return store.bucket(bucket);
          }

          @Override
          public List<Entry> entries(String bucket, List<String> filters)
              throws InterruptedException {
            return store.bucket(bucket).entries(filters.toArray(String[]::new)).items();
          }
        },
        Instant.now().plus(later),
        Problems.LOCK_THRESHOLD);
    return problems;
  }
}
