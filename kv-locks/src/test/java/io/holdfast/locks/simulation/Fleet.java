package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Processes that use one recipe under faults. After the faults, the finale must complete. Then
 * everything closes, and only the keys that the play allows may remain.
 */
final class Fleet {
  private static final String BUCKET = MutexSimulation.BUCKET;
  private static final Duration LONGEST_FINALE = Duration.ofSeconds(60);
  private static final Duration AGEING = Duration.ofSeconds(45);

  final SimulatedWorld world;
  final SplittableRandom random;
  final Violations violations;
  private final Scenario scenario;
  private final UnaryOperator<Transaction> alteration;
  private final List<Member> members = new ArrayList<>();
  private final Play play;
  private boolean calm;
  private long turns;

  private Fleet(
      SimulatedWorld world, UnaryOperator<Transaction> alteration, Function<Fleet, Play> recipe) {
    this.world = world;
    this.alteration = alteration;
    this.random = world.randomForScript();
    this.scenario = Scenario.draw(random);
    this.violations = new Violations(world);
    this.play = recipe.apply(this);
    observe();
  }

  /** The result of one schedule. */
  record Report(List<String> violations, long turns, List<String> trace)
      implements SeedRunner.Result {}

  /** Plays one schedule; {@code alteration} of each transaction plants a defect. */
  static Report run(
      SimulatedWorld world, UnaryOperator<Transaction> alteration, Function<Fleet, Play> recipe) {
    return new Fleet(world, alteration, recipe).run();
  }

  /** One process. */
  final class Member implements Victim {
    private final SimulatedClient process;
    private final Locks locks;
    private final Leases leases;

    /** How many of its threads rely on others, or others on them. */
    private int engaged;

    private Member(String name) {
      process = world.client(name);
      KeyValueStore store = AlteredStore.of(process.store(), alteration);
      var options =
          LocksOptions.on(process.scheduler())
              .owner(name)
              .leaseTtl(scenario.leaseTtl())
              .safetyMargin(scenario.safetyMargin())
              .random(random.split());
      locks = Locks.on(store, options);
      leases = Leases.on(store, options.bucket(BUCKET));
    }

    Leases leases() {
      return leases;
    }

    Locks locks() {
      return locks;
    }

    @Override
    public SimulatedClient process() {
      return process;
    }

    /** Makes faults hit this process more often until {@code end}. */
    <T> CompletableFuture<T> engage(CompletableFuture<T> end) {
      engaged++;
      return end.whenComplete((value, error) -> engaged--);
    }

    @Override
    public boolean holds() {
      return engaged > 0;
    }

    @Override
    public void cling(Duration time) {
      // The play decides all durations.
    }

    /** Runs {@code task} in this process after {@code longest} at the latest. */
    void soon(Duration longest, Runnable task) {
      process.scheduler().schedule(upTo(longest), task);
    }

    private void next() {
      if (!calm) {
        turns++;
        var _ =
            play.turn(this)
                .whenComplete((value, error) -> soon(Duration.ofMillis(300), this::next));
      }
    }
  }

  Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }

  private void observe() {
    long[] seen = {0};
    world
        .server()
        .observe((header, command, outcome, after) -> {
          BucketView bucket = after.bucket(BUCKET);
          if (bucket != null && bucket.lastRevision() != seen[0]) {
            var changes = entries(bucket, seen[0] + 1);
            seen[0] = bucket.lastRevision();
            play.changed(changes);
          }
        });
  }

  private static List<Entry> entries(BucketView bucket, long from) {
    var found = new ArrayList<Entry>();
    for (Entry entry = bucket.next(from, ">");
        entry != null;
        entry = bucket.next(entry.revision() + 1, ">")) {
      found.add(entry);
    }
    return found;
  }

  private Report run() {
    world.trace().add("WORLD", scenario::toString);
    for (int i = 0; i < scenario.clients(); i++) {
      join("c" + i);
    }
    weather();
    finale();
    play.settled(living());
    closeAll();
    play.judge();
    return new Report(violations.found(), turns, world.trace().lines());
  }

  private void join(String name) {
    var member = new Member(name);
    members.add(member);
    for (int i = 0; i < scenario.threads(); i++) {
      member.soon(Duration.ofMillis(300), member::next);
    }
  }

  private void weather() {
    var nemesis =
        new Nemesis<>(
            world,
            scenario,
            world.randomForScript(),
            members,
            killed -> join(killed.process().name() + "b"));
    world.faults(scenario.faults());
    nemesis.start();
    world.time().advance(scenario.chaos());
    nemesis.stop();
    calm = true;
    world.faults(scenario.faults().withoutLosses());
    // Ends the effects of the faults: open turns, unanswered requests and late requests.
    world.time().advance(Duration.ofSeconds(10));
  }

  private void finale() {
    var last = play.finale(living());
    if (!world
        .time()
        .runUntil(() -> last.stream().allMatch(CompletableFuture::isDone), LONGEST_FINALE)) {
      violations.add("LIVENESS", "not over " + LONGEST_FINALE + " after faults stopped");
    }
    last.stream()
        .filter(CompletableFuture::isCompletedExceptionally)
        .forEach(failed -> violations.add("LIVENESS", "failed in calm weather: " + failed));
  }

  private List<Member> living() {
    return members.stream().filter(member -> !member.process().scheduler().dead()).toList();
  }

  private void closeAll() {
    var closing =
        living().stream()
            .map(member ->
                CompletableFuture.allOf(member.locks().closeAsync(), member.leases().closeAsync()))
            .toList();
    if (!world
        .time()
        .runUntil(
            () -> closing.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(30))) {
      violations.add("LEFT", "a lock client was not closed in time");
    }
    world.time().advance(AGEING);
    var bucket = world.server().view().bucket(BUCKET);
    if (bucket != null) {
      entries(bucket, 1).stream()
          .filter(entry -> !play.mayStay(entry.key()))
          .forEach(entry -> violations.add("LEFT", entry + " is left after " + AGEING));
    }
  }
}
