package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a clock which is ahead leaves no fencing tokens that a restore cannot exceed. */
@Tag("G46")
@Timeout(120)
class WrongClockTest {
  private static final Duration WEEK = Duration.ofDays(7);

  @TempDir Path folder;
  private volatile Duration error = Duration.ZERO;
  private final ThreadScheduler threads = ThreadScheduler.create("wrong-clock");
  private final ForwardingScheduler scheduler =
      new ForwardingScheduler(threads) {
        @Override
        public Instant wallTime() {
          return super.wallTime().plus(error);
        }
      };

  @AfterEach
  void close() {
    threads.close();
  }

  @Test
  void shouldTakeANewIncarnationFromTheCorrectedClockAndReplayIt() throws Exception {
    var options = DurableStoreOptions.at(folder).scheduler(scheduler).build();
    long incarnation;
    try (var store = DurableStore.open(options)) {
      incarnation = createAfterWrongWrite(store);
    }
    try (var store = DurableStore.open(options)) {
      assertEquals(incarnation, store.bucket("later").status().incarnation());
    }
  }

  @Test
  void shouldTakeANewIncarnationFromTheCorrectedClockInMemory() throws Exception {
    try (var store = MemoryStore.open(scheduler)) {
      long incarnation = createAfterWrongWrite(store);

      error = WEEK.negated();
      store.deleteBucket("later");

      assertTrue(create(store, "later") > incarnation);
    }
  }

  private long createAfterWrongWrite(LocalStore store) throws Exception {
    var bucket = store.createBucket(BucketConfig.of("B"));
    error = WEEK;
    bucket.put("k", "v");
    error = Duration.ZERO;
    long before = System.currentTimeMillis();
    long incarnation = create(store, "later");
    assertTrue(store.view().time().isAfter(Instant.now().plus(WEEK.dividedBy(2))));
    assertTrue(incarnation >= before && incarnation <= System.currentTimeMillis() + 1);
    return incarnation;
  }

  @Test
  @Tag("extended")
  void shouldIgnoreTheClockOfALeaderThatIsAheadOfTheMajority() throws Exception {
    error = WEEK;
    try (var cluster = new TestCluster(folder, 3)) {
      cluster.begin(1, options -> options.scheduler(scheduler));
      cluster.begin(2, options -> options);
      cluster.begin(3, options -> options);
      cluster.createBucket("B");
      var first = cluster.node("n1");
      Eventually.until(
          TestCluster.LONG,
          "n1 to lead",
          () -> {
            first
                .cluster()
                .orElseThrow()
                .transfer("n1")
                .toCompletableFuture()
                .exceptionally(e -> null)
                .join();
            return cluster.leader() == 1;
          });

      create(cluster.node("n2").store(), "forwarded");
      create(first.store(), "own");
      assertTrue(first.store().view().time().isBefore(Instant.now().plusSeconds(5)));

      // Until each peer has answered once, the leader cannot log a bucket's own date.
      Eventually.until(
          TestCluster.LONG,
          "n1 to know the formats of its peers",
          () -> first.store().supportsFormat(Command.CreateBucketAt.FORMAT));
      error = Duration.ofMinutes(4);
      long incarnation = create(first.store(), "slightly-ahead");

      assertTrue(incarnation < System.currentTimeMillis() + 5_000);
      assertEquals(incarnation, create(cluster.node("n3").store(), "slightly-ahead"));
    }
  }

  private static long create(LocalStore store, String name) throws Exception {
    return Eventually.once(
        TestCluster.LONG,
        HoldfastException.class,
        () -> store.openOrCreateBucket(BucketConfig.of(name)).status().incarnation());
  }
}
