package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.faults.TickingWorker.Said;
import io.holdfast.kv.NotFoundException;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that jobs in three processes, which are killed and paused at random, repeat no at-most-once
 * tick and skip no at-least-once tick. {@code -Dholdfast.torture.seconds=300} sets the duration.
 */
@Tag("soak")
class SchedulerTortureIT {
  private static final int FLEET = 3;
  private static final Duration LONG = Duration.ofSeconds(60);

  private final int seconds = Integer.getInteger("holdfast.torture.seconds", 30);
  private final long seed = Long.getLong("holdfast.torture.seed", Seeds.first());
  private final Random random = new Random(seed);

  /** The stored runs of each job, by run number. */
  private final NavigableMap<Long, Run> once = new TreeMap<>();

  private final NavigableMap<Long, Run> again = new TreeMap<>();
  private int kills;
  private int pauses;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory = Path.of("");

  @Test
  void shouldKeepAtMostOnceAndAtLeastOnceGuaranteesUnderFaults() throws Exception {
    var said = new ArrayList<Said>();
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var jobs = Jobs.on(node.store());
        var fleet =
            new WorkerFleet(
                directory, FLEET, TickingWorker.class, List.of(node.url().orElseThrow()))) {
      awaitRuns(jobs);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      while (System.nanoTime() - end < 0) {
        disturb(fleet);
        collect(jobs);
      }
      awaitRuns(jobs);
      for (String name : fleet.names()) {
        said.addAll(read(fleet.log(name)));
      }
    }
    System.out.printf(
        "jobs under faults: seed %d, %d s, %d processes killed and %d paused:"
            + " %d runs at most once, %d at least once%n",
        seed, seconds, kills, pauses, once.size(), again.size());
    atMostOnce(of(TickingWorker.ONCE, said));
    atLeastOnce(of(TickingWorker.AGAIN, said));
    isAccountedFor(once);
    isAccountedFor(again);
  }

  /** Both jobs go on, whatever happened before. */
  private void awaitRuns(Jobs jobs) throws Exception {
    collect(jobs);
    int before = Math.max(once.size(), again.size());
    Eventually.until(
        LONG,
        "more runs of both jobs",
        () -> {
          collect(jobs);
          return Math.min(once.size(), again.size()) > before + 2;
        });
  }

  /** The store keeps the newest hundred, and this is called more often than that. */
  private void collect(Jobs jobs) throws InterruptedException {
    collect(jobs, TickingWorker.ONCE, once);
    collect(jobs, TickingWorker.AGAIN, again);
  }

  private static void collect(Jobs jobs, String job, NavigableMap<Long, Run> runs)
      throws InterruptedException {
    try {
      jobs.status(job).runs().forEach(run -> runs.put(run.number(), run));
    } catch (NotFoundException notYet) {
      // No leader has seen it.
    }
  }

  private void disturb(WorkerFleet fleet) throws IOException, InterruptedException {
    int hit = random.nextInt(FLEET);
    if (random.nextBoolean()) {
      fleet.replace(hit);
      kills++;
    } else {
      fleet.pause(hit, TickingWorker.LEASE_TTL.toMillis() + 200 + random.nextInt(2000));
      pauses++;
    }
    TimeUnit.MILLISECONDS.sleep(1000 + random.nextInt(3000)); // work between two faults
  }

  private static List<Said> read(Path log) throws IOException {
    return Files.readAllLines(log).stream().flatMap(line -> Said.parse(line).stream()).toList();
  }

  private static List<Said> of(String job, List<Said> said) {
    return said.stream().filter(one -> one.job().equals(job)).toList();
  }

  /** A kill or a pause may come between the record of a run and the run; nothing else loses one. */
  private void atMostOnce(List<Said> said) {
    Set<Instant> run = new HashSet<>();
    said.forEach(one -> assertTrue(run.add(one.scheduled()), "twice: " + one + ", seed " + seed));
    long lost = once.values().stream().filter(one -> !run.contains(one.scheduled())).count();
    assertTrue(lost <= kills + pauses, lost + " ticks were recorded and not run, seed " + seed);
  }

  private void atLeastOnce(List<Said> said) {
    Set<Instant> run = said.stream().map(Said::scheduled).collect(Collectors.toSet());
    run.add(again.lastEntry().getValue().scheduled()); // It may go on.
    var left =
        again.values().stream()
            .filter(one -> one.outcome() != Run.Outcome.MISSED && !run.contains(one.scheduled()))
            .toList();
    assertEquals(List.of(), left, () -> "never run to the end, seed " + seed);
  }

  /** Between two ticks that were run, the later one counts those that it stands for. */
  private void isAccountedFor(NavigableMap<Long, Run> runs) {
    assertEquals(
        runs.lastKey() - runs.firstKey() + 1, runs.size(), "runs are missing in the store");
    Run before = null;
    for (Run run : runs.values()) {
      if (run.cause() == Run.Cause.TICK) {
        if (before != null) {
          var between = Duration.between(before.scheduled(), run.scheduled());
          assertEquals(
              between.toSeconds(), 1 + run.skipped(), before + ", " + run + ", seed " + seed);
        }
        before = run;
      }
    }
  }
}
