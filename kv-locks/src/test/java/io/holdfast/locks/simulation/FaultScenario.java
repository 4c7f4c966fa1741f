package io.holdfast.locks.simulation;

import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.simulation.Fate;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.testkit.simulation.ClientScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Three processes that each take two locks, one after the other, while chosen requests suffer
 * chosen faults. Everything else is deterministic, so that all combinations can be tried.
 */
final class FaultScenario {
  /** What may happen to a request or to its sender. */
  enum Fault {
    LOST(Fate.LOST),
    LATE(Fate.LATE),
    UNANSWERED(Fate.UNANSWERED),
    DOUBLED(Fate.DOUBLED),

    /** The request arrives, and its sender pauses until long after its lease has ended. */
    PAUSED(Fate.DELIVERED);

    private final Fate fate;

    Fault(Fate fate) {
      this.fate = fate;
    }
  }

  /** The result of one run. */
  record Report(List<String> violations, int requests, List<String> trace) {}

  private static final Duration LEASE_TTL = Duration.ofSeconds(1);
  private static final Duration PAUSE = LEASE_TTL.multipliedBy(3).dividedBy(2);
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);
  private static final Duration LONGEST_PLAY = Duration.ofSeconds(60);
  private static final Duration AGEING = Duration.ofSeconds(45);

  /** Late requests arrive around the end of a lease. */
  private static final FaultPlan NETWORK =
      new FaultPlan(
          Duration.ofMillis(5),
          0,
          Duration.ZERO,
          0,
          0,
          LEASE_TTL.multipliedBy(2),
          0,
          0,
          0,
          Duration.ofMillis(400));

  private final SimulatedWorld world;
  private final Map<Integer, Fault> faults;
  private final Sabotage sabotage;
  private final Backend backend;
  private final SplittableRandom random;
  private final Witnesses witnesses;
  private final List<Player> players = new ArrayList<>();
  private int requests;

  private FaultScenario(
      SimulatedWorld world, Map<Integer, Fault> faults, Sabotage sabotage, Backend backend) {
    this.backend = backend;
    this.sabotage = sabotage;
    this.world = world;
    this.faults = faults;
    this.random = world.randomForScript();
    this.witnesses = new Witnesses(world, MutexSimulation.BUCKET, backend);
    world.faults(NETWORK);
    world.fates(this::next);
    players.add(new Player("c0", List.of("L0", "L1")));
    players.add(new Player("c1", List.of("L1", "L0")));
    players.add(new Player("c2", List.of("L0", "L1")));
  }

  /** Runs the scenario. The keys of {@code faults} are request numbers, starting at 1. */
  static Report run(
      SimulatedWorld world, Map<Integer, Fault> faults, Sabotage sabotage, Backend backend) {
    return new FaultScenario(world, faults, sabotage, backend).run();
  }

  private Optional<Fate> next(ClientScheduler sender) {
    Fault fault = faults.get(++requests);
    if (fault == Fault.PAUSED) {
      sender.pause();
      world.time().schedule(PAUSE, sender::resume);
    }
    return Optional.of(fault == null ? Fate.DELIVERED : fault.fate);
  }

  private Report run() {
    players.forEach(Player::next);
    if (!world.time().runUntil(() -> players.stream().allMatch(Player::done), LONGEST_PLAY)) {
      witnesses.violations.add("G30", "somebody waits for ever");
    }
    int played = requests;
    var closing = players.stream().map(player -> player.locks.closeAsync()).toList();
    if (!world
        .time()
        .runUntil(() -> closing.stream().allMatch(end -> end.isDone()), LONGEST_PLAY)) {
      witnesses.violations.add("LEFT", "a lock client was not closed in time");
    }
    world.time().advance(AGEING);
    witnesses.checkNothingIsLeft(MutexSimulation.BUCKET, AGEING);
    witnesses.losses.finish(players.stream().flatMap(player -> player.handles.stream()).toList());
    witnesses.checkResources();
    return new Report(witnesses.violations.found(), played, world.trace().lines());
  }

  /** A process that runs until it has held each of its locks. */
  private final class Player {
    private final SimulatedClient process;
    private final Locks locks;
    private final List<String> left;
    private final List<MutexHandle> handles = new ArrayList<>();

    Player(String name, List<String> names) {
      process = world.client(name);
      left = new ArrayList<>(names);
      locks =
          Locks.on(
              sabotage.store(backend.store(process)),
              LocksOptions.on(process.scheduler())
                  .owner(name)
                  .leaseTtl(LEASE_TTL)
                  .random(random.split()));
    }

    boolean done() {
      return left.isEmpty();
    }

    void next() {
      if (done()) {
        return;
      }
      var _ =
          locks
              .mutex(left.get(0))
              .acquireAsync(LONGEST_WAIT)
              .whenComplete((held, error) -> {
                if (held == null) {
                  process.scheduler().schedule(Duration.ofMillis(10), this::next);
                } else {
                  work(held);
                }
              });
    }

    private void work(MutexHandle held) {
      handles.add(held);
      witnesses.given(process.name(), held);
      var resource = witnesses.resource(held.name());
      resource.read(
          process,
          held.token(),
          seen -> resource.write(process, held.token(), seen, () -> giveBack(held)));
    }

    private void giveBack(MutexHandle held) {
      witnesses.givenBack(process.name(), held);
      left.remove(0);
      var _ = held.releaseAsync().whenComplete((outcome, error) -> next());
    }
  }
}
