package io.holdfast.election.simulation;

import io.holdfast.election.Partitions;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.election.internal.partition.Planted;
import io.holdfast.election.internal.partition.VirtualWorker;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LocksOptions;
import io.holdfast.testkit.simulation.SimulatedClient;
import io.holdfast.testkit.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One schedule with default settings: beside healthy workers, others crash in loops, always throw,
 * never stop a task, hang or have other lists, and some partitions fail everywhere. At every step,
 * a partition that a healthy worker lists must have run, or have been reported, within a minute.
 * Once the bad workers are gone, exactly the partitions that fail everywhere must be reported.
 */
final class BadDeploymentSimulation {
  private static final Duration STEP = Duration.ofSeconds(2);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final KeyValueStore operator;
  private final Set<String> partitions = new TreeSet<>();
  private final Set<String> poisoned = new TreeSet<>();
  private final List<SimulatedClient> bad = new ArrayList<>();
  private final List<VirtualWorker> unstoppable = new ArrayList<>();
  private final Map<String, Duration> ran = new HashMap<>();
  private final Map<String, Duration> named = new HashMap<>();
  private final Map<String, FencingToken> tokens = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private boolean repaired;
  private int processes;
  private long terms;
  private long losses;

  private BadDeploymentSimulation(SimulatedWorld world) {
    this.world = world;
    this.random = world.randomForScript();
    this.operator = world.client("operator").store();
  }

  static ElectionSimulation.Report run(SimulatedWorld world) {
    return new BadDeploymentSimulation(world).run();
  }

  private ElectionSimulation.Report run() {
    for (int i = random.nextInt(3, 13); i > 0; i--) {
      partitions.add("p" + i);
    }
    poisoned.addAll(some(0.1));
    for (int i = random.nextInt(3); i > 0; i--) {
      deployBadWorker();
    }
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      start(partitions, poisoned::contains);
    }
    for (int i = 0; i < 3; i++) {
      check(upTo(MINUTE));
      deployBadWorker();
    }
    check(MINUTE.multipliedBy(2));
    repaired = true;
    bad.forEach(process -> process.scheduler().kill());
    check(MINUTE.multipliedBy(2));
    for (String partition : partitions) {
      boolean fails = poisoned.contains(partition);
      if (isRecent(named, partition) != fails || isRecent(ran, partition) == fails) {
        violation(partition + " is in the wrong condition after the repair");
      }
    }
    return new ElectionSimulation.Report(violations, terms, losses, world.trace().lines());
  }

  private void deployBadWorker() {
    Set<String> list = random.nextBoolean() ? partitions : some(0.6);
    int harm = random.nextInt(5);
    world.trace().add("CHECKER", () -> "HARM " + harm + " with " + list);
    switch (harm) {
      case 0 ->
          crashInALoop(list, upTo(Duration.ofSeconds(8)), STEP.plus(upTo(STEP.multipliedBy(5))));
      case 1 -> bad.add(start(list, partition -> true));
      case 2 -> bad.add(start(list, some(0.5)::contains));
      case 3 -> startUnstoppable(list);
      default -> {
        var process = start(list, poisoned::contains);
        bad.add(process);
        world.time().schedule(upTo(MINUTE.dividedBy(2)), process.scheduler()::pause);
        world.time().schedule(MINUTE.dividedBy(2).plus(upTo(MINUTE)), process.scheduler()::resume);
      }
    }
  }

  private void crashInALoop(Set<String> list, Duration life, Duration pause) {
    if (!repaired) {
      world.time().schedule(life, start(list, poisoned::contains).scheduler()::kill);
      world.time().schedule(life.plus(pause), () -> crashInALoop(list, life, pause));
    }
  }

  private SimulatedClient start(Set<String> list, Predicate<String> fails) {
    var process = world.client("w" + processes++);
    Partitions.on(process.store(), options(process))
        .of(VirtualWorker.SET, list)
        .repeat(
            STEP,
            (partition, hold) -> {
              called(partition, hold);
              if (fails.test(partition)) {
                throw new Planted();
              }
              ran.put(partition, world.time().elapsed());
              return false;
            });
    return process;
  }

  private void startUnstoppable(Set<String> list) {
    var process = world.client("w" + processes++);
    var worker =
        new VirtualWorker(
            process, options(process), process.name(), Duration.ZERO, list, (name, term) -> {});
    worker.stopTime = partition -> Duration.ofDays(1);
    worker.notesStops = true;
    unstoppable.add(worker);
    bad.add(process);
  }

  private LocksOptions options(SimulatedClient process) {
    return LocksOptions.on(process.scheduler()).random(random.split());
  }

  private void called(String partition, Hold hold) {
    FencingToken before = tokens.put(partition, hold.token());
    if (before != null && before.isAfter(hold.token())) {
      violation(partition + " is called with " + hold.token() + " after " + before);
    } else if (!hold.token().equals(before)) {
      terms++;
      hold.onLost(reason -> losses++);
    }
  }

  private void check(Duration time) {
    Duration end = world.time().elapsed().plus(time);
    while (world.time().elapsed().compareTo(end) < 0 && violations.isEmpty()) {
      world.time().advance(STEP);
      Duration now = world.time().elapsed();
      for (VirtualWorker worker : repaired ? List.<VirtualWorker>of() : unstoppable) {
        worker.working.forEach(
            (partition, term) -> ran.compute(partition, (name, at) -> term.isLeader() ? now : at));
      }
      report().stream()
          .flatMap(set -> set.partitions().stream())
          .filter(row -> row.trouble() != null || row.state() == PartitionReport.State.UNOWNED)
          .forEach(row -> named.put(row.name(), now));
      for (String partition : partitions) {
        if (!isRecent(ran, partition) && !isRecent(named, partition)) {
          violation(partition + " has neither run nor been reported for a minute");
        }
      }
    }
  }

  private List<PartitionReport> report() {
    var entries =
        operator
            .bucketAsync(Partitions.BUCKET)
            .thenCompose(
                bucket -> bucket.entriesAsync(PartitionReport.FILTERS.toArray(String[]::new)))
            .toCompletableFuture();
    world.time().runUntil(entries::isDone, MINUTE);
    return PartitionReport.of(
        Partitions.BUCKET, entries.join().items(), world.time().clock().wallTime());
  }

  private boolean isRecent(Map<String, Duration> times, String partition) {
    Duration last = times.getOrDefault(partition, Duration.ZERO);
    return world.time().elapsed().minus(last).compareTo(MINUTE) <= 0;
  }

  private Set<String> some(double chance) {
    var chosen = new TreeSet<>(partitions);
    chosen.removeIf(partition -> random.nextDouble() >= chance);
    return chosen;
  }

  private Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }

  private void violation(String what) {
    world.trace().add("CHECKER", () -> what);
    violations.add("at " + world.time().elapsed() + ": " + what);
  }
}
