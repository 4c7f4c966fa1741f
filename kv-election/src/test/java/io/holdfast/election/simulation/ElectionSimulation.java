package io.holdfast.election.simulation;

import io.holdfast.election.Elections;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Runs one schedule. Candidates campaign and resign under faults. After the faults, each must lead
 * once all others withdraw. Finally everything closes, and nothing may remain.
 */
final class ElectionSimulation {
  private static final Duration BOUND = Duration.ofSeconds(60);

  private static final Duration DRAIN = Duration.ofSeconds(10);

  /** Longer than the markers that the lock protocol leaves for late requests. */
  private static final Duration AGING = Duration.ofSeconds(45);

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final Scenario scenario;
  private final Witness witness;
  private final List<Candidate> candidates = new ArrayList<>();
  private boolean calm;
  private int deaths;

  private ElectionSimulation(SimulatedWorld world) {
    this.world = world;
    this.random = world.randomForScript();
    this.scenario = Scenario.draw(random);
    this.witness = new Witness(world);
  }

  /** The result of one schedule. */
  record Report(List<String> violations, long terms, long losses, List<String> trace)
      implements SeedRunner.Result {}

  static Report run(SimulatedWorld world) {
    return new ElectionSimulation(world).run();
  }

  private Report run() {
    world.trace().add("WORLD", scenario::toString);
    world.faults(scenario.faults());
    for (int i = 0; i < scenario.candidates(); i++) {
      join("c" + i);
    }
    planNext();
    world.time().advance(scenario.chaos());
    calmDown();
    candidates.forEach(this::leadAlone);
    closeAll();
    return new Report(
        witness.violations(), witness.terms(), witness.losses(), world.trace().lines());
  }

  private void join(String name) {
    candidates.add(new Candidate(world.client(name), scenario, random.split(), witness));
  }

  private void planNext() {
    world.time().schedule(upTo(Duration.ofMillis(1500)), this::strike);
  }

  private void strike() {
    if (calm) {
      return;
    }
    var victim = candidates.get(random.nextInt(candidates.size()));
    int harm = random.nextInt(12);
    world.trace().add(victim.name(), () -> "HARM " + harm);
    switch (harm) {
      case 0, 1 -> stall(victim);
      case 2, 3 -> cutOff(victim.process());
      case 4 -> kill(victim);
      case 5 -> world.server().restart(upTo(Duration.ofMillis(1500)));
      case 6 -> begin(victim.candidacy().resignAsync());
      case 7 -> victim.candidacy().term().ifPresent(term -> begin(term.resignAsync()));
      case 8 -> begin(victim.candidacy().resignToAsync(another()));
      case 9 -> victim.standAnew();
      default -> pause(victim);
    }
    planNext();
  }

  /** The witness checks the outcome. */
  private static void begin(CompletableFuture<?> unused) {}

  private String another() {
    return candidates.get(random.nextInt(candidates.size())).name();
  }

  private void stall(Candidate victim) {
    victim.stall();
    world.time().schedule(upToTwiceTheTtl(), () -> victim.goOn(world.time().elapsed()));
  }

  private void cutOff(SimulatedClient process) {
    process.disconnect();
    world.time().schedule(upToTwiceTheTtl(), process::reconnect);
  }

  private void kill(Candidate victim) {
    if (deaths < 2) {
      deaths++;
      victim.process().scheduler().kill();
      candidates.remove(victim);
      join(victim.name() + "b");
    }
  }

  private void pause(Candidate victim) {
    begin(victim.candidacy().pauseAsync());
    world.time().schedule(upToTwiceTheTtl(), () -> victim.candidacy().resume());
  }

  /** Waits for the effects of the faults to end, including pauses and late requests. */
  private void calmDown() {
    calm = true;
    world.faults(scenario.faults().withoutLosses());
    world.time().advance(Duration.ofSeconds(10));
  }

  private void leadAlone(Candidate last) {
    var others = candidates.stream().filter(candidate -> candidate != last).toList();
    others.forEach(candidate -> begin(candidate.candidacy().pauseAsync()));
    await(last::leads, last.name() + " does not lead though all others stand back");
    others.forEach(candidate -> candidate.candidacy().resume());
  }

  private void closeAll() {
    var closing =
        candidates.stream().map(candidate -> candidate.elections().drainAsync(DRAIN)).toList();
    await(() -> closing.stream().allMatch(CompletableFuture::isDone), "elections do not close");
    world.time().advance(AGING.plus(scenario.leaseTtl()));
    var left = world.server().view().bucket(Elections.BUCKET);
    var entry = left == null ? null : left.next(1, ">");
    if (entry != null) {
      witness.violation(entry + " is left after everything was closed");
    }
    // The minute may begin anywhere in the server's own cycle.
    int more = tasksInAMinute(world) - tasksInAMinute(SimulatedWorld.of(1)) - 1;
    if (more > 0) {
      witness.violation(more + " tasks run in a minute after everything was closed");
    }
  }

  private static int tasksInAMinute(SimulatedWorld world) {
    var asked = new AtomicInteger();
    world.time().runUntil(() -> asked.incrementAndGet() == 0, Duration.ofMinutes(1));
    return asked.get();
  }

  private void await(BooleanSupplier condition, String otherwise) {
    if (!world.time().runUntil(condition, BOUND)) {
      witness.violation(otherwise + ", for " + BOUND);
    }
  }

  private Duration upToTwiceTheTtl() {
    return upTo(scenario.leaseTtl().multipliedBy(2));
  }

  private Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }
}
