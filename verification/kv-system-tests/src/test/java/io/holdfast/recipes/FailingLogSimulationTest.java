package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.election.Partitions;
import io.holdfast.election.Revocation;
import io.holdfast.election.RunPolicy;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.logging.HandOff;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.support.FaultyLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each recipe fails a task and loses its connection, while its first, second, … nth log line
 * throws. It stays exclusive, and works again. The same holds if the task's exception cannot be
 * printed.
 */
@Tag("G29")
class FailingLogSimulationTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(1, 30));
  private static final Duration WAIT = Duration.ofMinutes(5);

  private static final class UnprintableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  private static final class World {
    final SimulatedWorld simulation;
    final SimulatedClient victim;
    final SimulatedClient rival;
    final RuntimeException failure;
    private boolean failed;

    World(long seed, RuntimeException failure) {
      this.simulation = SimulatedWorld.of(seed);
      this.victim = simulation.client("victim");
      this.rival = simulation.client("rival");
      this.failure = failure;
    }

    LocksOptions options(SimulatedClient client) {
      return LocksOptions.on(client.scheduler())
          .owner(client.name())
          .random(simulation.randomForScript());
    }

    void failOnce() {
      if (!failed) {
        failed = true;
        throw failure;
      }
    }

    void await(String what, BooleanSupplier condition) {
      assertTrue(simulation.time().runUntil(condition, WAIT), "never: " + what);
    }

    <T> T get(CompletionStage<T> stage) {
      var future = stage.toCompletableFuture();
      await("a call ends", future::isDone);
      return future.join();
    }

    /** Requires more calls, both before and after an outage that outlasts the lease. */
    void requireProgress(AtomicInteger calls) {
      await("a call after the failure", () -> calls.get() > 1);
      victim.disconnect();
      simulation.time().advance(Duration.ofSeconds(12));
      int before = calls.get();
      simulation.time().advance(Duration.ofSeconds(5));
      assertEquals(before, calls.get(), "calls without a lease");
      victim.reconnect();
      await("a call after the outage", () -> calls.get() > before);
    }
  }

  private static void simulate(boolean printable, Consumer<World> scenario) {
    for (int seed = Seeds.OFFSET; seed < Seeds.OFFSET + SEEDS; seed++) {
      if (printable) {
        failEachLine(seed, scenario);
      } else {
        scenario.accept(new World(seed, new UnprintableException()));
      }
    }
  }

  private static void failEachLine(int seed, Consumer<World> scenario) {
    for (int line = 1; ; line++) {
      try (var log = FaultyLog.throwingAt(line)) {
        scenario.accept(new World(seed, new IllegalStateException("failed on purpose")));
        HandOff.flush();
        if (log.lines() < line) {
          assertTrue(line > 2, "too little was logged");
          return;
        }
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ", line " + line, e);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotifyAHolderBeforeItsRivalAndLockAgain(boolean printable) {
    simulate(
        printable,
        world -> {
          var mutex = Locks.on(world.victim.store(), world.options(world.victim)).mutex("m");
          var section =
              mutex.whileHeldAsync(
                  WAIT,
                  hold -> {
                    throw world.failure;
                  });
          world.await("the section fails", section.thenRun(() -> {})::isCompletedExceptionally);
          Hold held = world.get(mutex.acquireAsync(WAIT));
          var losses = new AtomicInteger();
          held.onLost(reason -> world.failOnce());
          held.onLost(reason -> losses.incrementAndGet());
          world.victim.disconnect();

          Hold next =
              world.get(
                  Locks.on(world.rival.store(), world.options(world.rival))
                      .mutex("m")
                      .acquireAsync(WAIT));

          assertEquals(1, losses.get());
          assertFalse(held.held());
          world.victim.reconnect();
          world.get(next.releaseAsync());
          assertTrue(world.get(mutex.acquireAsync(WAIT)).token().compareTo(next.token()) > 0);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldStopALeaderBeforeItsRivalAndLeadAgain(boolean printable) {
    simulate(
        printable,
        world -> {
          var working = new AtomicBoolean();
          var listener =
              new TermListener() {
                @Override
                public void onElected(Leadership term) {
                  world.failOnce();
                  working.set(true);
                }

                @Override
                public void onRevoked(Leadership term, Revocation reason) {
                  working.set(false);
                }
              };
          var _ =
              Elections.on(world.victim.store(), world.options(world.victim))
                  .election("e")
                  .startCandidacy(Bytes.EMPTY, listener);
          world.await("it leads", working::get);
          world.victim.disconnect();

          Leadership next =
              world.get(
                  Elections.on(world.rival.store(), world.options(world.rival))
                      .election("e")
                      .campaignAsync(Bytes.EMPTY));

          assertFalse(working.get());
          world.victim.reconnect();
          world.get(next.resignAsync());
          world.await("it leads again", working::get);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepRunningALeadersTask(boolean printable) {
    simulate(
        printable,
        world -> {
          var calls = new AtomicInteger();
          var _ =
              Elections.on(world.victim.store(), world.options(world.victim))
                  .election("e")
                  .runWhileLeader(
                      Bytes.EMPTY,
                      term -> {
                        calls.incrementAndGet();
                        world.failOnce();
                      },
                      RunPolicy.DEFAULT.whenReturned(RunPolicy.Then.RUN_AGAIN));
          world.requireProgress(calls);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepRunningAJob(boolean printable) {
    simulate(
        printable,
        world -> {
          var calls = new AtomicInteger();
          Jobs.on(world.victim.store(), world.options(world.victim))
              .start(
                  Job.every(
                      "j",
                      Duration.ofSeconds(2),
                      run -> {
                        calls.incrementAndGet();
                        world.failOnce();
                      }));
          world.requireProgress(calls);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepWorkingOnAPartition(boolean printable) {
    simulate(
        printable,
        world -> {
          var calls = new AtomicInteger();
          var _ =
              Partitions.on(world.victim.store(), world.options(world.victim))
                  .of("set", List.of("a"))
                  .repeat((partition, hold) -> {
                    calls.incrementAndGet();
                    world.failOnce();
                    return false;
                  });
          world.requireProgress(calls);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepAViewCurrent(boolean printable) {
    simulate(
        printable,
        world -> {
          Bucket bucket = world.get(world.rival.store().createBucketAsync(BucketConfig.of("c")));
          var view =
              ConfigView.on(
                  world.get(world.victim.store().bucketAsync("c")),
                  ConfigOptions.on(world.victim.scheduler()));
          var value = view.value("n", 0);
          var notified = new AtomicInteger();
          view.onChange(
              "n",
              diff -> {
                world.failOnce();
                notified.set(value.get());
              });
          world.get(view.readyAsync(WAIT));
          world.get(bucket.putAsync("n", Bytes.utf8("no number")));
          world.simulation.time().advance(Duration.ofSeconds(1));
          world.victim.disconnect();
          world.await("it is stale", () -> view.state() == ConfigView.State.STALE);
          world.get(bucket.putAsync("n", Bytes.utf8("2")));
          world.victim.reconnect();

          world.await(
              "it is current",
              () -> notified.get() == 2 && view.state() == ConfigView.State.CURRENT);
        });
  }
}
