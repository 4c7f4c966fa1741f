package io.holdfast.election.simulation;

import io.holdfast.election.Leadership;
import io.holdfast.election.Partitions;
import io.holdfast.election.internal.partition.VirtualWorker;
import io.holdfast.kv.FencingToken;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * One schedule: workers join, stop, crash, stall and change their partitions under network faults.
 * When the faults end, the shares must become even. Then everything closes.
 */
final class PartitionSimulation {
  private static final Duration BOUND = Duration.ofSeconds(90);
  private static final int PARTITIONS = 9;

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final Scenario scenario;
  private final List<VirtualWorker> everyWorker = new ArrayList<>();
  private final List<VirtualWorker> live = new ArrayList<>();
  private final List<CompletableFuture<?>> closing = new ArrayList<>();
  private final Set<String> partitions = new TreeSet<>();
  private final Map<String, FencingToken> tokens = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private long terms;
  private long losses;

  private PartitionSimulation(SimulatedWorld world) {
    this.world = world;
    this.random = world.randomForScript();
    this.scenario = Scenario.draw(random);
  }

  static ElectionSimulation.Report run(SimulatedWorld world) {
    return new PartitionSimulation(world).run();
  }

  private ElectionSimulation.Report run() {
    world.faults(scenario.faults());
    for (int i = 0; i < PARTITIONS; i++) {
      partitions.add("p" + i);
    }
    for (int i = 0; i < scenario.candidates(); i++) {
      join("w" + i);
    }
    while (world.time().elapsed().compareTo(scenario.chaos()) < 0) {
      world.time().advance(upTo(Duration.ofMillis(1500)));
      strike(live.get(random.nextInt(live.size())));
    }
    world.faults(scenario.faults().withoutLosses());
    live.forEach(worker -> worker.worker.update(partitions));
    world.time().advance(Duration.ofSeconds(15));
    await(this::isEven, "the shares do not become even");
    List.copyOf(live).forEach(this::stop);
    await(() -> closing.stream().allMatch(CompletableFuture::isDone), "workers do not close");
    world.time().advance(Duration.ofSeconds(60));
    var bucket = world.server().view().bucket(Partitions.BUCKET);
    for (String filter : List.of("lock.>", "queue.>", "lease.>", "member.>")) {
      var entry = bucket.next(1, filter);
      if (entry != null) {
        violation(entry + " is left after everything was closed");
      }
    }
    return new ElectionSimulation.Report(violations, terms, losses, world.trace().lines());
  }

  private void join(String id) {
    var process = world.client(id + "-" + everyWorker.size());
    var options =
        LocksOptions.on(process.scheduler()).leaseTtl(scenario.leaseTtl()).random(random.split());
    Duration delay = random.nextBoolean() ? Duration.ZERO : upToTwiceTheTtl();
    var worker =
        new VirtualWorker(process, options, id, delay, Set.copyOf(partitions), this::started);
    worker.stopTime = partition -> upTo(scenario.leaseTtl());
    everyWorker.add(worker);
    live.add(worker);
  }

  private void started(String partition, Leadership term) {
    world.trace().add("CHECKER", () -> partition + " starts with " + term.epoch());
    terms++;
    term.onLost(reason -> losses++);
    if (!term.isExclusive()) {
      return;
    }
    FencingToken before = tokens.put(partition, term.epoch());
    if (before != null && !term.epoch().isAfter(before)) {
      violation(partition + " starts with " + term.epoch() + " after " + before);
    }
    for (var other : everyWorker) {
      Leadership working = other.working.get(partition);
      if (working != null && !other.process.scheduler().dead() && working.isExclusive()) {
        violation(partition + " starts while " + other.process.name() + " works on it");
      }
    }
  }

  private void strike(VirtualWorker victim) {
    var process = victim.process;
    int harm = random.nextInt(11);
    world.trace().add(process.name(), () -> "HARM " + harm);
    String partition = "p" + random.nextInt(PARTITIONS);
    switch (harm) {
      case 0 -> {
        process.scheduler().pause();
        world.time().schedule(upToTwiceTheTtl(), process.scheduler()::resume);
      }
      case 1, 2 -> {
        process.disconnect();
        world.time().schedule(upToTwiceTheTtl(), process::reconnect);
      }
      case 3 -> {
        process.scheduler().kill();
        live.remove(victim);
        replace(victim);
      }
      case 4, 5 -> {
        stop(victim);
        replace(victim);
      }
      case 6 -> world.server().restart(upTo(Duration.ofMillis(1500)));
      case 7 -> join("w" + everyWorker.size());
      case 8 -> victim.worker.add(partition);
      default -> victim.worker.remove(partition);
    }
  }

  private void replace(VirtualWorker former) {
    join(random.nextBoolean() ? former.worker.id() : "w" + everyWorker.size());
  }

  private void stop(VirtualWorker worker) {
    live.remove(worker);
    closing.add(worker.client.drainAsync(Duration.ofSeconds(10)));
  }

  private boolean isEven() {
    var sizes = live.stream().mapToInt(worker -> worker.worker.owned().size()).summaryStatistics();
    return sizes.getSum() == PARTITIONS && sizes.getMax() - sizes.getMin() <= 1;
  }

  private void await(BooleanSupplier condition, String otherwise) {
    if (!world.time().runUntil(condition, BOUND)) {
      violation(otherwise);
    }
  }

  private void violation(String what) {
    world.trace().add("CHECKER", () -> what);
    violations.add("at " + world.time().elapsed() + ": " + what);
  }

  private Duration upToTwiceTheTtl() {
    return upTo(scenario.leaseTtl().multipliedBy(2));
  }

  private Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }
}
