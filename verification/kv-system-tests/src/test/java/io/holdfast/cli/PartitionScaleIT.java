package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.election.PartitionSet;
import io.holdfast.election.Partitions;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures a large set of partitions on three node processes; see docs/partitions.md. */
@Tag("soak")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PartitionScaleIT {
  private static final int PARTITIONS = Integer.getInteger("holdfast.partitions", 10_000);
  private static final int MEMBERS = Integer.getInteger("holdfast.partitions.members", 100);
  private static final Duration RESTART_DELAY = Duration.ofMinutes(1);
  private static final Duration LONG = Duration.ofMinutes(3);

  private interface Step {
    void run() throws Exception;
  }

  private record Member(String name, KeyValueStore store, Partitions client, AtomicInteger tasks) {}

  @TempDir Path directory;
  private final ThreadScheduler threads = ThreadScheduler.create("members");
  private final List<String> names =
      IntStream.range(0, PARTITIONS).mapToObj(i -> "tenant-" + i).toList();
  private final List<Member> members = new ArrayList<>();
  private final Map<String, String> owners = new ConcurrentHashMap<>();
  private final AtomicInteger moves = new AtomicInteger();
  private final AtomicInteger losses = new AtomicInteger();
  private String url;

  @Test
  void shouldMoveTheFewestPartitions() throws Exception {
    try (threads;
        var cluster = ClusterProcesses.start(directory)) {
      cluster.awaitReady();
      url = cluster.server(1).url();
      try {
        measure(
            "start",
            -1,
            () -> {
              for (int i = 0; i < MEMBERS; i++) {
                start("member-" + i, i < 3 ? Duration.ZERO : RESTART_DELAY);
              }
            });
        measureIdle();
        measure("join", PARTITIONS / (MEMBERS + 1), () -> start("extra", RESTART_DELAY));
        // The first member is also the planner.
        measure("clean stop of the planner", share(0), () -> stop(members.get(0)));
        measure("clean stop", share(1), () -> stop(members.get(1)));
        assertEquals(0, losses.get());
        measure("crash", share(0), () -> crash(members.get(0)));
        measure("rolling restart", 0, this::restartAll);
      } finally {
        members.forEach(member -> member.store.close());
      }
    }
  }

  private int share(int member) {
    return members.get(member).tasks.get();
  }

  /** Prints the time until the shares are even. A negative minimum is not checked. */
  private void measure(String event, int minimum, Step step) throws Exception {
    moves.set(0);
    long began = System.nanoTime();
    step.run();
    awaitEvenShares();
    System.out.printf(
        "%s: even after %.2f s, %d moves, minimum %d%n",
        event, (System.nanoTime() - began) / 1e9, moves.get(), Math.max(0, minimum));
    if (minimum >= 0) {
      assertEquals(minimum, moves.get(), event);
    }
  }

  private void measureIdle() throws Exception {
    var bucket = members.get(0).store.bucket(Partitions.BUCKET);
    TimeUnit.SECONDS.sleep(10);
    long before = bucket.keys("none").revision();
    TimeUnit.SECONDS.sleep(20);
    System.out.printf("idle: %d writes/s%n", (bucket.keys("none").revision() - before) / 20);
  }

  private void awaitEvenShares() throws Exception {
    Eventually.until(
        LONG,
        "even shares",
        () -> {
          var sizes = members.stream().mapToInt(member -> member.tasks.get()).summaryStatistics();
          return sizes.getSum() == PARTITIONS && sizes.getMax() - sizes.getMin() <= 1;
        });
  }

  private void start(String name, Duration restartDelay) throws InterruptedException {
    var store = RemoteStore.connect(RemoteOptions.to(url).build());
    var client = Partitions.on(store, LocksOptions.on(threads));
    var tasks = new AtomicInteger();
    PartitionSet set = client.of("tenants", names).as(name, restartDelay);
    set.run((partition, hold) -> work(name, tasks, partition, hold));
    members.add(new Member(name, store, client, tasks));
  }

  private void work(String member, AtomicInteger tasks, String partition, Hold hold)
      throws InterruptedException {
    String before = owners.put(partition, member);
    if (before != null && !before.equals(member)) {
      moves.incrementAndGet();
    }
    hold.onLost(reason -> losses.incrementAndGet());
    tasks.incrementAndGet();
    try {
      new CountDownLatch(1).await();
    } finally {
      tasks.decrementAndGet();
    }
  }

  private void stop(Member member) {
    members.remove(member);
    member.client.close();
    member.store.close();
  }

  /** Closes the connection first, so that the leases are left to expire. */
  private void crash(Member member) {
    members.remove(member);
    member.store.close();
    var unused = member.client.drainAsync(Duration.ZERO);
  }

  private void restartAll() throws Exception {
    for (Member member : List.copyOf(members)) {
      stop(member);
      start(member.name, RESTART_DELAY);
      awaitEvenShares();
    }
  }
}
