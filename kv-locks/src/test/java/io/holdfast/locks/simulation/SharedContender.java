package io.holdfast.locks.simulation;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A process whose threads acquire and release shared locks in random ways. To finish, each thread
 * takes one last turn without a timeout.
 */
final class SharedContender implements Victim {
  private final SimulatedWorld world;
  private final SimulatedClient process;
  private final Scenario scenario;
  private final Discipline discipline;
  private final SplittableRandom random;
  private final Scheduler scheduler;
  private final KeyValueStore store;
  private final Consumer<Hold> given;
  private final List<Hold> handles = new ArrayList<>();
  private Locks locks;
  private boolean finishing;
  private int busy;
  private Duration clingingUntil = Duration.ZERO;

  SharedContender(
      SimulatedWorld world,
      SimulatedClient process,
      Scenario scenario,
      Discipline discipline,
      SplittableRandom random,
      KeyValueStore store,
      Consumer<Hold> given) {
    this.world = world;
    this.process = process;
    this.scenario = scenario;
    this.discipline = discipline;
    this.random = random;
    this.scheduler = process.scheduler();
    this.store = store;
    this.given = given;
    this.locks = open();
  }

  private Locks open() {
    return Locks.on(
        store,
        LocksOptions.on(scheduler)
            .owner(process.name())
            .leaseTtl(scenario.leaseTtl())
            .safetyMargin(scenario.safetyMargin())
            .random(random.split()));
  }

  void start() {
    busy = scenario.threads();
    for (int i = 0; i < scenario.threads(); i++) {
      rest();
    }
  }

  @Override
  public SimulatedClient process() {
    return process;
  }

  /** Makes each thread's next turn its last. */
  void finish() {
    finishing = true;
  }

  /** Whether every thread has had its last turn. */
  boolean done() {
    return busy == 0 || process.scheduler().dead();
  }

  @Override
  public boolean holds() {
    return handles.stream().anyMatch(Hold::held);
  }

  @Override
  public void cling(Duration time) {
    clingingUntil = world.time().elapsed().plus(time);
  }

  CompletableFuture<Void> close() {
    return locks.closeAsync();
  }

  private void rest() {
    scheduler.schedule(upTo(Duration.ofMillis(300)), this::next);
  }

  private void next() {
    var turn = discipline.draw(locks, random.nextInt(scenario.locks()), random);
    if (finishing) {
      hold(turn, turn.wanted().acquireAsync(Duration.ofHours(1)).thenApply(Optional::of), true);
      return;
    }
    var patience = upTo(Duration.ofSeconds(4)).plusMillis(1);
    var wanted = turn.wanted();
    switch (random.nextInt(10)) {
      case 0, 1 -> hold(turn, wanted.tryAcquireAsync(), false);
      case 2 -> hold(turn, wanted.tryAcquireAsync(patience), false);
      case 3 -> {
        var attempt = wanted.acquireAsync(patience);
        scheduler.schedule(upTo(patience), () -> attempt.cancel(false));
        hold(turn, attempt.thenApply(Optional::of), false);
      }
      default -> hold(turn, wanted.acquireAsync(patience).thenApply(Optional::of), false);
    }
  }

  private void hold(
      Discipline.Turn turn, CompletableFuture<Optional<Hold>> attempt, boolean isLast) {
    var _ =
        attempt.whenComplete((held, error) -> {
          if (held != null && held.isPresent()) {
            note(held.get());
            think(() -> work(turn, held.get(), isLast));
          } else if (!isLast) {
            rest();
          }
        });
  }

  @SuppressWarnings("ReferenceEquality")
  private void work(Discipline.Turn turn, Hold held, boolean isLast) {
    var _ =
        turn.work()
            .apply(held)
            .whenComplete((kept, error) -> {
              if (kept != null && kept != held) {
                note(kept);
              }
              think(() -> giveBack(kept == null ? held : kept, isLast));
            });
  }

  private void note(Hold held) {
    world.trace().add(process.name(), () -> "HOLDS " + held.name() + " " + held.token());
    handles.add(held);
    given.accept(held);
  }

  private void giveBack(Hold held, boolean isLast) {
    var left = clingingUntil.minus(world.time().elapsed());
    if (!finishing && held.held() && !left.isNegative() && !left.isZero()) {
      scheduler.schedule(left, () -> giveBack(held, isLast));
    } else if (!finishing && random.nextInt(20) == 0) {
      var _ = locks.closeAsync();
      locks = open();
      rest();
    } else {
      var _ =
          held.releaseAsync()
              .whenComplete((outcome, error) -> {
                if (isLast) {
                  busy--;
                } else {
                  rest();
                }
              });
    }
  }

  private void think(Runnable then) {
    boolean isLong = !finishing && random.nextInt(10) == 0;
    scheduler.schedule(upTo(isLong ? Duration.ofSeconds(2) : Duration.ofMillis(150)), then);
  }

  private Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }
}
