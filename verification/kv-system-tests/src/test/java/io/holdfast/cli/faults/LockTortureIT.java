package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests mutual exclusion with 32 workers in real processes, under faults of the workers and of
 * three nodes. {@code -Dholdfast.torture.seconds=600} sets the duration.
 */
@Tag("G27")
@Tag("G28")
@Tag("soak")
class LockTortureIT {
  private static final int PROCESSES = 8;

  /** The steps take a second, but the machine runs about forty processes. */
  private static final Duration LONG = Duration.ofSeconds(90);

  private static final List<Fault> OF_NODES = List.of(Fault.KILL_LEADER, Fault.PAUSE_LEADER);

  private final int seconds = Integer.getInteger("holdfast.torture.seconds", 60);
  private final long seed = Long.getLong("holdfast.torture.seed", Seeds.first());
  private final Random random = new Random(seed);
  private final Map<String, Integer> faults = new HashMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory = Path.of("");

  @Test
  void shouldAcceptNoWriteFromAStaleHolderUnderFaults() throws Exception {
    try (var cluster = FaultCluster.start(directory);
        var counters = new GuardedCounters()) {
      Eventually.until(LONG, "a whole cluster", () -> cluster.trouble().isEmpty());
      List<String> urls =
          IntStream.rangeClosed(1, FaultCluster.NODES).mapToObj(cluster::url).toList();
      var arguments = new ArrayList<>(List.of(Integer.toString(counters.port())));
      arguments.addAll(urls);
      try (var fleet = new WorkerFleet(directory, PROCESSES, CountingWorkers.class, arguments)) {
        awaitProgress(fleet, counters);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - end < 0 && counters.violations().isEmpty()) {
          disturb(cluster, fleet, counters);
        }
        awaitProgress(fleet, counters);
      }
      System.out.printf(
          "locks under faults: seed %d, %d s, %d workers: %d changes, %d stale ones refused, faults %s%n",
          seed,
          seconds,
          PROCESSES * CountingWorkers.THREADS,
          counters.changes(),
          counters.refused(),
          faults);
      assertEquals(List.of(), counters.violations(), () -> "seed " + seed);
      nothingIsLeft(urls);
    }
  }

  /** Each process gets its turns, also those that were hit. */
  private static void awaitProgress(WorkerFleet fleet, GuardedCounters counters) throws Exception {
    for (String process : fleet.names()) {
      long before = counters.changes(process);
      Eventually.until(LONG, "a change by " + process, () -> counters.changes(process) > before);
    }
  }

  /** A process that holds a lock, and is in the middle of what that protects. */
  private static int holder(WorkerFleet fleet, GuardedCounters counters) throws Exception {
    var found = new AtomicInteger();
    Eventually.until(
        LONG,
        "a worker in the middle of its work",
        () -> {
          Optional<String> process = counters.inTheMiddle();
          process.ifPresent(name -> found.set(fleet.names().indexOf(name)));
          return process.isPresent();
        });
    return found.get();
  }

  private void disturb(FaultCluster cluster, WorkerFleet fleet, GuardedCounters counters)
      throws Exception {
    switch (random.nextInt(3)) {
      case 0 -> {
        fleet.replace(holder(fleet, counters));
        note("a process killed");
      }
      case 1 -> {
        long longerThanItsLease = CountingWorkers.LEASE_TTL.toMillis() + 500 + random.nextInt(1000);
        fleet.pause(holder(fleet, counters), longerThanItsLease);
        note("a process paused");
      }
      default -> {
        var injected = new InjectedFaults(cluster, random);
        Fault fault = OF_NODES.get(random.nextInt(OF_NODES.size()));
        injected.add(fault);
        TimeUnit.MILLISECONDS.sleep(500 + random.nextInt(1500)); // the fault is active
        injected.heal();
        assertEquals(List.of(), injected.violations());
        note(injected.kinds().toString());
      }
    }
    TimeUnit.MILLISECONDS.sleep(random.nextInt(500)); // load between two faults
  }

  private void note(String fault) {
    faults.merge(fault, 1, Integer::sum);
  }

  private static void nothingIsLeft(List<String> urls) throws Exception {
    try (KeyValueStore store = CountingWorkers.connect(urls);
        var locks = Locks.on(store)) {
      Eventually.until(LONG, "the end of what dead processes held", () -> locks.names().isEmpty());
    }
  }
}
