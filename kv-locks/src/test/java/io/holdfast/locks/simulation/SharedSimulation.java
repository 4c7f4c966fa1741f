package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * One schedule of read-write locks or semaphores: clients contend while faults happen; then faults
 * stop and everybody must get a last turn; then everything closes and nothing may be left but the
 * sizes of semaphores.
 */
final class SharedSimulation {
  private static final String BUCKET = MutexSimulation.BUCKET;
  private static final Duration LONGEST_LAST_TURN = Duration.ofSeconds(60);
  private static final Duration AGEING = Duration.ofSeconds(45);

  private final SimulatedWorld world;
  private final Discipline discipline;
  private final Sabotage sabotage;
  private final Scenario scenario;
  private final SplittableRandom random;
  private final Violations violations;
  private final HandlesKnowTheirEnd handles;
  private final SharedTable table;
  private final List<SharedContender> contenders = new ArrayList<>();
  private final Nemesis<SharedContender> nemesis;

  private SharedSimulation(SimulatedWorld world, Discipline discipline, Sabotage sabotage) {
    this.world = world;
    this.discipline = discipline;
    this.sabotage = sabotage;
    this.random = world.randomForScript();
    this.scenario = Scenario.draw(random);
    this.violations = new Violations(world);
    this.handles = new HandlesKnowTheirEnd(violations);
    this.table =
        new SharedTable(BUCKET, List.of(new AdmissionsFollowTheRules(violations), handles));
    world.server().observe(table);
    for (int i = 0; i < scenario.clients(); i++) {
      contenders.add(contender("c" + i));
    }
    this.nemesis =
        new Nemesis<>(world, scenario, world.randomForScript(), contenders, this::replace);
    sabotage.clocks(world, contenders.stream().map(SharedContender::process).toList());
  }

  /** The result of one schedule. */
  record Report(List<String> violations, long grants, List<String> trace)
      implements SeedRunner.Result {}

  static Report run(SimulatedWorld world, Discipline discipline, Sabotage sabotage) {
    return new SharedSimulation(world, discipline, sabotage).run();
  }

  private Report run() {
    world.trace().add("WORLD", scenario::toString);
    world.faults(scenario.faults());
    contenders.forEach(SharedContender::start);
    nemesis.start();
    world.time().advance(scenario.chaos());
    serveEverybody();
    closeAll();
    return new Report(violations.found(), table.grants(), world.trace().lines());
  }

  private void serveEverybody() {
    nemesis.stop();
    var faults = scenario.faults();
    world.faults(faults.withoutLosses());
    // Ends the effects of the faults: unanswered requests and late requests.
    world
        .time()
        .advance(
            Collections.max(
                List.of(faults.slowDelay(), faults.requestTimeout(), faults.lateDelay())));
    contenders.forEach(SharedContender::finish);
    if (!world
        .time()
        .runUntil(() -> contenders.stream().allMatch(SharedContender::done), LONGEST_LAST_TURN)) {
      var waiting = contenders.stream().filter(contender -> !contender.done());
      violations.add(
          "STARVED",
          "not served "
              + LONGEST_LAST_TURN
              + " after faults stopped: "
              + waiting.map(contender -> contender.process().name()).toList());
    }
  }

  private void closeAll() {
    var closing =
        contenders.stream()
            .filter(contender -> !contender.process().scheduler().dead())
            .map(SharedContender::close)
            .toList();
    boolean closed =
        world
            .time()
            .runUntil(
                () -> closing.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(30));
    if (!closed) {
      violations.add("LEFT", "a lock client was not closed in time");
    }
    world.time().advance(AGEING);
    var bucket = world.server().view().bucket(BUCKET);
    if (bucket != null) {
      checkNothingIsLeft(bucket);
    }
  }

  private void checkNothingIsLeft(BucketView bucket) {
    for (Entry entry = bucket.next(1, ">");
        entry != null;
        entry = bucket.next(entry.revision() + 1, ">")) {
      if (!entry.key().endsWith(".size")) {
        violations.add("LEFT", entry + " is left " + AGEING + " after everything was closed");
      }
    }
  }

  private void replace(SharedContender killed) {
    var successor = contender(killed.process().name() + "b");
    contenders.add(successor);
    successor.start();
  }

  private SharedContender contender(String name) {
    var process = world.client(name);
    return new SharedContender(
        world,
        process,
        scenario,
        discipline,
        random.split(),
        sabotage.store(process.store()),
        handles::given);
  }
}
