package io.holdfast.locks.simulation;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.HoldState;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One schedule: clients contend while faults happen; then faults stop and everybody must get a last
 * lock; then everything closes and nothing may be left.
 */
final class MutexSimulation {
  /** The bucket that locks use unless told otherwise. */
  static final String BUCKET = "locks";

  /** The maximum lifetime of the ticket markers that guard against late requests. */
  private static final Duration SETTLING = Duration.ofSeconds(30);

  /** An event, a read, an attempt that comes too early, and another read and attempt. */
  private static final int MESSAGES_TO_TAKE = 9;

  /**
   * Longer than any timer of the schedule, including cancelled ones and those of dead processes.
   */
  private static final Duration LONGEST_TIMER = Duration.ofHours(2);

  private final SimulatedWorld world;
  private final Scenario scenario;
  private final SplittableRandom random;
  private final Witnesses witnesses;
  private final Function<SimulatedClient, KeyValueStore> store;
  private final Backend backend;
  private final List<Contender> contenders = new ArrayList<>();
  private final Nemesis<Contender> nemesis;

  private MutexSimulation(SimulatedWorld world, Sabotage sabotage, Backend backend) {
    this.world = world;
    this.random = world.randomForScript();
    this.scenario = sabotage.scenario(Scenario.draw(random));
    this.witnesses = new Witnesses(world, BUCKET, backend);
    this.backend = backend;
    this.store = client -> sabotage.store(backend.store(client));
    for (int i = 0; i < scenario.clients(); i++) {
      contenders.add(contender("c" + i));
    }
    this.nemesis =
        new Nemesis<>(world, scenario, world.randomForScript(), contenders, this::replace);
    sabotage.clocks(world, contenders.stream().map(Contender::process).toList());
  }

  /** Runs the schedule of {@code world}. */
  static Report run(SimulatedWorld world, Sabotage sabotage, Backend backend) {
    return new MutexSimulation(world, sabotage, backend).run();
  }

  /** The result of one schedule. */
  record Report(
      List<String> violations,
      long grants,
      long losses,
      long updates,
      long updatesLostUnfenced,
      List<String> trace)
      implements SeedRunner.Result {}

  private Report run() {
    world.trace().add("WORLD", scenario::toString);
    world.faults(scenario.faults());
    contenders.forEach(Contender::start);
    nemesis.start();
    world.time().advance(scenario.chaos());
    calmDown();
    closeAll();
    var survivors =
        contenders.stream().filter(contender -> !contender.process().scheduler().dead()).toList();
    witnesses.losses.finish(
        survivors.stream().flatMap(contender -> contender.handles().stream()).toList());
    witnesses.checkResources();
    return report();
  }

  private void calmDown() {
    nemesis.stop();
    world.faults(scenario.faults().withoutLosses());
    settle();
    witnesses.wakeUps.calm(longestWakeUp());
    contenders.forEach(Contender::finish);
    var bound = Duration.ofSeconds(60);
    boolean served =
        world.time().runUntil(() -> contenders.stream().allMatch(Contender::done), bound);
    if (!served) {
      var waiting = contenders.stream().filter(contender -> !contender.done());
      witnesses.violations.add(
          "G30",
          "without a lock "
              + bound
              + " after faults stopped: "
              + waiting.map(contender -> contender.process().name()).toList());
    }
  }

  /**
   * Waits for the effects of the faults to end: outages, unanswered requests and late requests. A
   * late renewal keeps a dead client's place for another TTL.
   */
  private void settle() {
    var faults = scenario.faults();
    world
        .time()
        .advance(
            Collections.max(
                List.of(faults.slowDelay(), faults.requestTimeout(), faults.lateDelay())));
    var bound = Duration.ofSeconds(5);
    if (!world.time().runUntil(() -> world.server().serving(), bound)) {
      throw new IllegalStateException("the server does not serve " + bound + " after its outage");
    }
  }

  /**
   * Returns how long {@code docs/contributing/lock-protocol.md} lets a lock with waiters stay free:
   * one TTL, plus the messages to read and acquire it. After a TTL, a waiter has polled, and the
   * lease of a dead waiter ahead of it has ended.
   */
  private Duration longestWakeUp() {
    var ttl = scenario.leaseTtl();
    // On that backend, a waiter may poll just before a dead one ahead of it expires, and must poll
    // again.
    var looks = backend.plain() ? ttl.plus(ttl.dividedBy(10)) : ttl;
    return looks.plus(scenario.faults().delay().multipliedBy(MESSAGES_TO_TAKE));
  }

  private void closeAll() {
    var closing = contenders.stream().map(Contender::close).toList();
    var bound = Duration.ofSeconds(30);
    var living = new ArrayList<CompletableFuture<Void>>();
    for (int i = 0; i < closing.size(); i++) {
      if (!contenders.get(i).process().scheduler().dead()) {
        living.add(closing.get(i));
      }
    }
    if (!world.time().runUntil(() -> living.stream().allMatch(CompletableFuture::isDone), bound)) {
      witnesses.violations.add("LEFT", "a lock client was not closed within " + bound);
    }
    var aging = SETTLING.plus(scenario.leaseTtl()).plusSeconds(10);
    world.time().advance(aging);
    witnesses.checkNothingIsLeft(BUCKET, aging);
    checkEverythingStops();
  }

  /** Closed and dead clients set no new timers, so eventually nothing is due. */
  private void checkEverythingStops() {
    world.server().kill();
    world.time().advance(LONGEST_TIMER);
    if (world.time().step()) {
      witnesses.violations.add("LEFT", "something goes on after everything was closed");
    }
  }

  private Report report() {
    long lost =
        contenders.stream()
            .flatMap(contender -> contender.handles().stream())
            .filter(handle -> handle.state() instanceof HoldState.Lost)
            .count();
    var resources = witnesses.resources().values();
    return new Report(
        witnesses.violations.found(),
        witnesses.table.grants(),
        lost,
        resources.stream().mapToLong(resource -> resource.fenced().acknowledged()).sum(),
        resources.stream().mapToLong(resource -> resource.unfenced().lost().size()).sum(),
        world.trace().lines());
  }

  private void replace(Contender killed) {
    var successor = contender(killed.process().name() + "b");
    contenders.add(successor);
    successor.start();
  }

  private Contender contender(String name) {
    return new Contender(
        world.client(name), scenario, random.split(), witnesses, store, !backend.plain());
  }
}
