package io.holdfast.schedule;

import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.CronTicks;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * One schedule of a fleet with two jobs, one of each promise: processes die, stall and are cut off,
 * answers are lost, clocks are wrong, jobs are added and replaced, and people trigger and pause;
 * then all this ends, and both jobs must go on.
 */
final class FleetSimulation {
  /** Promises at most one run of each tick. */
  static final String ONCE = "once";

  /** Promises at least one. */
  static final String AGAIN = "again";

  /** Is added while the processes run. */
  private static final String LATE = "late";

  private static final Duration CHAOS = Duration.ofSeconds(40);

  /** Longer than the clock skew, and than the timeouts of leadership and requests. */
  private static final Duration CALM = Duration.ofSeconds(40);

  private static final int MOST_DEATHS = 3;

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final Set<String> rerunning;
  private final Ledger ledger;
  private final Duration leaseTtl;
  private final Duration period;
  private final Duration deadline;
  private final FaultPlan faults;
  private final List<SimulatedClient> processes = new ArrayList<>();
  private final List<Jobs> fleet = new ArrayList<>();
  private int deaths;
  private boolean added;
  private boolean failing = true;

  /** The chance that a process spreads its jobs. */
  private double spreading;

  private FleetSimulation(SimulatedWorld world, Set<String> rerunning) {
    this.world = world;
    this.random = world.randomForScript();
    this.rerunning = rerunning;
    this.leaseTtl = Duration.ofMillis(random.nextLong(800, 2500));
    this.period = Duration.ofSeconds(random.nextLong(1, 4));
    this.ledger = new Ledger(world, Set.of(AGAIN), Ticks.every(ONCE, period));
    this.deadline = Duration.ofSeconds(random.nextLong(1, 20));
    this.faults = FaultPlan.HARSH.scaledBy(random.nextInt(3));
  }

  /** The result of a schedule. */
  record Report(List<String> violations, int done, int rerun, List<String> trace)
      implements SeedRunner.Result {}

  /**
   * Runs the schedule with reruns for the jobs in {@code rerunning}. Only {@link #AGAIN} should
   * have them.
   */
  static Report run(SimulatedWorld world, Set<String> rerunning) {
    return new FleetSimulation(world, rerunning).run();
  }

  /** Plays it with processes of which most spread their jobs. */
  static Report runSpread(SimulatedWorld world) {
    var simulation = new FleetSimulation(world, Set.of(AGAIN));
    simulation.spreading = simulation.random.nextBoolean() ? 1 : 0.6;
    return simulation.run();
  }

  private Report run() {
    world.faults(faults);
    int size = random.nextInt(2, 5);
    for (int i = 0; i < size; i++) {
      join("p" + i);
    }
    long end = world.time().elapsed().plus(CHAOS).toNanos();
    while (world.time().elapsed().toNanos() < end) {
      world.time().advance(upTo(Duration.ofSeconds(2)));
      strike();
    }
    calmDown();
    int before = ledger.done(ONCE);
    int beforeAgain = ledger.done(AGAIN);
    world.time().advance(CALM);
    if (ledger.done(ONCE) == before || ledger.done(AGAIN) == beforeAgain) {
      ledger.violate("PROGRESS", "one of both jobs", "", "does not run though nothing is wrong");
    }
    ledger.checkRetried(AGAIN);
    if (added && ledger.done(LATE) == 0) {
      ledger.violate("PROGRESS", LATE, "", "has never run");
    }
    return new Report(
        ledger.violations(),
        ledger.done(ONCE) + ledger.done(AGAIN),
        ledger.rerun(),
        world.trace().lines());
  }

  private void join(String name) {
    var process = world.client(name);
    process.scheduler().wallError(anyError());
    var jobs =
        Jobs.on(
            process.store(),
            LocksOptions.on(process.scheduler())
                .bucket(Jobs.BUCKET)
                .owner(name)
                .leaseTtl(leaseTtl)
                .random(random.split()));
    boolean spreads = spreading > 0 && random.nextDouble() < spreading;
    jobs.start(
        spreads ? JobOptions.DEFAULT.spread() : JobOptions.DEFAULT.onLeader(),
        job(ONCE, process),
        job(AGAIN, process));
    if (added) {
      jobs.add(job(LATE, process));
    }
    processes.add(process);
    fleet.add(jobs);
  }

  /** Processes write the same ticks in different ways. */
  private Job job(String name, SimulatedClient process) {
    ledger.defined(name, process.scheduler().clock().wallTime());
    Ticks ticks =
        random.nextBoolean()
            ? Ticks.every(name, period)
            : CronTicks.of(
                name,
                "*/" + period.toSeconds() + " * * * * *",
                ZoneOffset.ofHours(random.nextInt(2)));
    var lengths = random.split();
    var job =
        Job.of(
                name,
                ticks,
                (scheduler, run, authority) -> {
                  ledger.started(name, run);
                  var length = Duration.ofNanos(lengths.nextLong(2 * period.toNanos()));
                  if (failing && rerunning.contains(name) && lengths.nextInt(3) == 0) {
                    return TimedWork.failing(scheduler, length);
                  }
                  return TimedWork.start(scheduler, length, run, done -> ledger.done(name, done));
                })
            .startingDeadline(deadline);
    return rerunning.contains(name) ? job.retrying(Ledger.ATTEMPTS, Duration.ofSeconds(1)) : job;
  }

  private void strike() {
    int victim = random.nextInt(processes.size());
    var process = processes.get(victim);
    var time = upTo(leaseTtl.multipliedBy(3));
    world.trace().add(process.name(), () -> "is struck, for " + time);
    switch (random.nextInt(15)) {
      case 0 -> {
        process.scheduler().pause();
        world.time().schedule(time, process.scheduler()::resume);
      }
      case 1, 2 -> {
        process.scheduler().suspend();
        world.time().schedule(time, process.scheduler()::resume);
      }
      case 3, 4 -> {
        process.disconnect();
        world.time().schedule(time, process::reconnect);
      }
      case 5, 6 -> kill(process);
      case 7 -> world.server().restart(upTo(Duration.ofSeconds(2)));
      case 8 -> process.scheduler().wallError(anyError());
      case 9 -> ask(fleet.get(victim).triggerAsync(random.nextBoolean() ? ONCE : AGAIN));
      case 10 -> ask(fleet.get(victim).pauseAsync(random.nextBoolean() ? ONCE : AGAIN));
      case 11 -> replace(victim, random.nextBoolean() ? ONCE : AGAIN);
      case 12 -> addLateJob();
      case 13 -> ask(fleet.get(victim).retryAsync(AGAIN, ledger.anyTick(AGAIN, random)));
      default -> resume(fleet.get(victim));
    }
  }

  private void replace(int process, String job) {
    fleet.get(process).remove(job);
    fleet.get(process).add(job(job, processes.get(process)));
  }

  private void addLateJob() {
    for (int i = 0; !added && i < fleet.size(); i++) {
      fleet.get(i).add(job(LATE, processes.get(i)));
    }
    added = true;
  }

  private void kill(SimulatedClient process) {
    if (deaths < MOST_DEATHS && !process.scheduler().dead()) {
      deaths++;
      process.scheduler().kill();
      join(process.name() + "b");
    }
  }

  private void calmDown() {
    failing = false;
    world.faults(faults.withoutLosses());
    for (var process : processes) {
      process.scheduler().resume();
      process.reconnect();
    }
    // Ends the effects of the faults: unanswered requests, late requests and outages.
    world.time().advance(Duration.ofSeconds(15));
    resume(fleet.get(fleet.size() - 1));
  }

  private void resume(Jobs jobs) {
    ask(jobs.resumeAsync(ONCE));
    ask(jobs.resumeAsync(AGAIN));
  }

  private void ask(CompletableFuture<Void> asked) {
    var _ = asked.whenComplete((done, error) -> world.trace().add("SOMEBODY", () -> "asked"));
  }

  private Duration anyError() {
    return Duration.ofMillis(random.nextLong(-5_000, 5_000));
  }

  private Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }
}
