package io.holdfast.locks.simulation;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.simulation.SimulatedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A process whose threads acquire locks, work on the resource and release them, in random ways. To
 * finish, each thread acquires one last lock without a timeout.
 */
final class Contender implements Victim {
  private final SimulatedClient process;
  private final Scenario scenario;
  private final SplittableRandom random;
  private final Witnesses witnesses;
  private final Scheduler scheduler;
  private final Function<SimulatedClient, KeyValueStore> store;
  private final boolean resting;
  private final List<MutexHandle> handles = new ArrayList<>();
  private Locks locks;
  private boolean finishing;
  private int busy;
  private Duration clingingUntil = Duration.ZERO;

  /**
   * Creates a process whose threads are idle until {@link #start}.
   *
   * @param store the store as this process sees it
   * @param resting whether its locks may have a minimum hold time
   */
  Contender(
      SimulatedClient process,
      Scenario scenario,
      SplittableRandom random,
      Witnesses witnesses,
      Function<SimulatedClient, KeyValueStore> store,
      boolean resting) {
    this.process = process;
    this.scenario = scenario;
    this.random = random;
    this.witnesses = witnesses;
    this.scheduler = process.scheduler();
    this.store = store;
    this.resting = resting;
    this.locks = open();
  }

  void start() {
    busy = scenario.threads();
    for (int i = 0; i < scenario.threads(); i++) {
      think(this::next);
    }
  }

  @Override
  public SimulatedClient process() {
    return process;
  }

  /** Makes each thread's next lock its last. */
  void finish() {
    finishing = true;
  }

  /** Whether every thread has had its last lock. */
  boolean done() {
    return busy == 0 || process.scheduler().dead();
  }

  List<MutexHandle> handles() {
    return handles;
  }

  @Override
  public boolean holds() {
    return handles.stream().anyMatch(MutexHandle::held);
  }

  @Override
  public void cling(Duration time) {
    clingingUntil = witnesses.now().plus(time);
  }

  CompletableFuture<Void> close() {
    return locks.closeAsync();
  }

  private Locks open() {
    return Locks.on(
        store.apply(process),
        LocksOptions.on(scheduler)
            .owner(process.name())
            .leaseTtl(scenario.leaseTtl())
            .safetyMargin(scenario.safetyMargin())
            .random(random.split()));
  }

  private void next() {
    if (finishing) {
      last();
      return;
    }
    var shortest = drawShortest();
    var mutex = timed(locks.mutex(drawLock()), shortest);
    var patience = upTo(Duration.ofSeconds(4)).plusMillis(1);
    switch (random.nextInt(10)) {
      case 0 -> afterwards(mutex.tryAcquireAsync(), shortest);
      case 1, 2 -> afterwards(mutex.tryAcquireAsync(patience), shortest);
      case 3 -> {
        var attempt = mutex.acquireAsync(patience);
        scheduler.schedule(upTo(patience), () -> attempt.cancel(false));
        afterwards(attempt.thenApply(Optional::of), shortest);
      }
      default -> afterwards(mutex.acquireAsync(patience).thenApply(Optional::of), shortest);
    }
  }

  /** Mostly none. */
  private Duration drawShortest() {
    return resting && random.nextInt(8) == 0
        ? upTo(Duration.ofSeconds(2)).plusMillis(1)
        : Duration.ZERO;
  }

  private Mutex timed(Mutex mutex, Duration shortest) {
    if (!shortest.isZero()) {
      return mutex.atLeast(shortest);
    }
    return random.nextInt(8) == 0 ? mutex.atMost(upTo(Duration.ofSeconds(1)).plusMillis(1)) : mutex;
  }

  private void last() {
    var _ =
        locks
            .mutex(drawLock())
            .acquireAsync(Duration.ofHours(1))
            .whenComplete((held, error) -> {
              if (held == null) {
                witnesses.starved(process.name(), error);
                busy--;
              } else {
                hold(held, Duration.ZERO, () -> busy--);
              }
            });
  }

  private void afterwards(CompletableFuture<Optional<MutexHandle>> attempt, Duration shortest) {
    var _ =
        attempt.whenComplete((held, error) -> {
          if (held != null && held.isPresent()) {
            hold(held.get(), shortest, this::rest);
          } else {
            rest();
          }
        });
  }

  /** Reads the resource, waits for a while, writes it back and releases the lock. */
  private void hold(MutexHandle held, Duration shortest, Runnable afterwards) {
    handles.add(held);
    witnesses.given(process.name(), held);
    var resource = witnesses.resource(held.name());
    Runnable giveBack = () -> giveBack(held, shortest, afterwards);
    resource.read(
        process,
        held.token(),
        seen -> {
          if (held.held()) {
            // The hold is not checked again after the wait, so this program needs fencing.
            scheduler.schedule(
                drawThought(), () -> resource.write(process, held.token(), seen, giveBack));
          } else {
            giveBack.run();
          }
        });
  }

  private void giveBack(MutexHandle held, Duration shortest, Runnable afterwards) {
    var left = clingingUntil.minus(witnesses.now());
    if (!finishing && held.held() && !left.isNegative() && !left.isZero()) {
      scheduler.schedule(left, () -> giveBack(held, shortest, afterwards));
      return;
    }
    if (!finishing && random.nextInt(20) == 0) {
      restart(afterwards);
      return;
    }
    witnesses.givenBack(process.name(), held);
    var _ =
        held.releaseAsync()
            .whenComplete((outcome, error) -> {
              if (outcome == ReleaseOutcome.RESTING) {
                witnesses.rests.rested(held, shortest);
              }
              afterwards.run();
            });
  }

  /** The process closes everything and starts again. */
  private void restart(Runnable afterwards) {
    var _ = locks.closeAsync();
    locks = open();
    afterwards.run();
  }

  private void rest() {
    think(this::next);
  }

  private void think(Runnable then) {
    scheduler.schedule(upTo(Duration.ofMillis(300)), then);
  }

  private Duration drawThought() {
    if (finishing) {
      return upTo(Duration.ofMillis(100));
    }
    return upTo(random.nextInt(6) == 0 ? Duration.ofSeconds(2) : Duration.ofMillis(300));
  }

  private String drawLock() {
    return "L" + random.nextInt(scenario.locks());
  }

  private Duration upTo(Duration longest) {
    return Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }
}
