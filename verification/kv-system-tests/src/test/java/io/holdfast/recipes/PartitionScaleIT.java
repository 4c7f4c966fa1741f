package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.election.Leadership;
import io.holdfast.election.Partitions;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.election.internal.partition.PartitionClient;
import io.holdfast.election.internal.partition.PartitionKeys;
import io.holdfast.election.internal.partition.WorkerSpec;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ClusterProcesses;
import io.holdfast.testkit.Eventually;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures a large set of partitions on three node processes. */
@Tag("soak")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PartitionScaleIT {
  private static final int PARTITIONS = Integer.getInteger("holdfast.partitions", 10_000);

  /** All members share this process, whose threads would starve each other on few processors. */
  private static final int MEMBERS =
      Integer.getInteger(
          "holdfast.partitions.members",
          Math.min(100, 16 * Runtime.getRuntime().availableProcessors()));

  private static final Duration RESTART_DELAY = Duration.ofMinutes(1);
  private static final Duration LONG = Duration.ofMinutes(1);

  private interface Step {
    void run() throws Exception;
  }

  private record Member(String name, KeyValueStore store, Partitions client, AtomicInteger tasks) {}

  @TempDir Path directory;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final Set<String> names =
      IntStream.range(0, PARTITIONS).mapToObj(i -> "tenant-" + i).collect(Collectors.toSet());
  private final List<Member> members = new ArrayList<>();
  private final Map<String, String> owners = new ConcurrentHashMap<>();
  private final AtomicInteger moves = new AtomicInteger();
  private final AtomicInteger losses = new AtomicInteger();
  private String url;

  @Test
  void shouldMoveTheFewestPartitions() throws Exception {
    try (var cluster = ClusterProcesses.start(directory)) {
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
        System.out.printf(
            "peak: %d threads%n", ManagementFactory.getThreadMXBean().getPeakThreadCount());
        measureIdle();
        measure("join", PARTITIONS / (MEMBERS + 1), () -> start("extra", RESTART_DELAY));
        // The first member is also the planner.
        measure("clean stop of the planner", share(0), () -> stop(members.get(0)));
        measure("clean stop", share(1), () -> stop(members.get(1)));
        assertEquals(0, losses.get());
        measure("crash", share(0), () -> crash(members.get(0)));
        measure("rolling restart", 0, this::restartAll);
      } finally {
        List.copyOf(members).forEach(this::crash);
        for (AutoCloseable resource : resources) {
          resource.close();
        }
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
    // A growing pool, as by default. In a fixed one, renewals would wait behind other tasks.
    var threads = ThreadScheduler.create(name);
    resources.add(threads);
    var store = RemoteStore.connect(RemoteOptions.to(url).scheduler(threads).build());
    var client = new PartitionClient(store, LocksOptions.on(threads), () -> {});
    var member = new Member(name, store, client, new AtomicInteger());
    var spec =
        new WorkerSpec(
            name,
            restartDelay,
            Bytes.EMPTY,
            names,
            partition -> new Task(member, partition),
            List::of);
    client.newWorker(PartitionKeys.of("tenants"), spec).start();
    members.add(member);
  }

  /** Takes no thread, because all members share this process. */
  private final class Task implements TermHandler {
    private final Member member;
    private final String partition;
    private final AtomicBoolean running = new AtomicBoolean();

    Task(Member member, String partition) {
      this.member = member;
      this.partition = partition;
    }

    @Override
    public void elected(TermLoop loop, Leadership term) {
      String before = owners.put(partition, member.name);
      if (before != null && !before.equals(member.name)) {
        moves.incrementAndGet();
      }
      running.set(true);
      member.tasks.incrementAndGet();
    }

    @Override
    public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
      if (running.getAndSet(false)) {
        losses.addAndGet(reason instanceof Revocation.Lost ? 1 : 0);
        member.tasks.decrementAndGet();
      }
      afterwards.run();
    }

    @Override
    public boolean isWorker() {
      return false;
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
    var _ = member.client.drainAsync(Duration.ZERO);
  }

  private void restartAll() throws Exception {
    for (Member member : List.copyOf(members)) {
      stop(member);
      start(member.name, RESTART_DELAY);
      awaitEvenShares();
    }
  }
}
