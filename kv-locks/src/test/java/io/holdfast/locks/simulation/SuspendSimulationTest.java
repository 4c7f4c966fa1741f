package io.holdfast.locks.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Advances only the wall clock of a client, after each step of an acquire in turn. A step is one
 * instant at which a message arrives or a timer fires.
 */
@Tag("G29")
class SuspendSimulationTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(1, 20));
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration LONG = TTL.multipliedBy(20);

  /** Too short for a lease to expire, or for its periodic renewal. */
  private static final Duration PROMPT = TTL.dividedBy(5);

  private static final FaultPlan LATENCY = latencyOnly(Duration.ofMillis(5), PROMPT);

  enum Kind {
    MUTEX,
    MULTI_LOCK,
    SEMAPHORE,
    READER,
    WRITER
  }

  static Stream<Arguments> locks() {
    return Stream.concat(
        Stream.of(Kind.values()).map(kind -> Arguments.of(Backend.HOLDFAST, kind)),
        Stream.of(Backend.NATS_2_9, Backend.NATS_2_11).map(nats -> Arguments.of(nats, Kind.MUTEX)));
  }

  @ParameterizedTest
  @MethodSource("locks")
  void shouldNotDeliverAGrantThatExpiredDuringASuspend(Backend backend, Kind kind) {
    atEachStep(
        backend,
        kind,
        run -> {
          run.machine.scheduler().suspend();
          run.world.time().advance(TTL.multipliedBy(2));
          Grant rival = run.await(run.acquireAsRival(), LONG);
          run.machine.scheduler().resume();
          run.world.time().advance(PROMPT);

          assertEquals(List.of(), run.heldOnDelivery, "a second holder");
          run.await(rival.release.get(), PROMPT);
          run.await(run.waiter, LONG);
          assertEquals(List.of(true), run.heldOnDelivery);
        });
  }

  @ParameterizedTest
  @MethodSource("locks")
  void shouldDeliverAHeldGrantPromptlyAfterAClockStep(Backend backend, Kind kind) {
    atEachStep(
        backend,
        kind,
        run -> {
          run.machine.scheduler().wallError(Duration.ofHours(1));

          Grant grant = run.await(run.waiter, PROMPT);
          assertEquals(List.of(true), run.heldOnDelivery);
          run.world.time().advance(TTL);
          assertTrue(grant.held.getAsBoolean(), "lost after the delivery");
          run.await(grant.release.get(), PROMPT);
          run.await(run.acquireAsRival(), PROMPT);
        });
  }

  @ParameterizedTest
  @MethodSource("locks")
  void shouldReleaseAGrantWhoseCallerLeavesDuringTheRenewal(Backend backend, Kind kind) {
    atEachStep(
        backend,
        kind,
        run -> {
          run.machine.scheduler().wallError(Duration.ofHours(1));
          run.step();
          if (run.waiter.cancel(false)) {
            run.await(run.acquireAsRival(), PROMPT);
          }
        });
  }

  private static void atEachStep(Backend backend, Kind kind, Consumer<Run> check) {
    for (int seed = Seeds.OFFSET + 1; seed <= Seeds.OFFSET + SEEDS; seed++) {
      for (boolean contended : List.of(false, true)) {
        for (int steps = 0; ; steps++) {
          var run = new Run(seed, backend, kind, contended);
          for (int i = 0; i < steps; i++) {
            run.step();
          }
          if (run.waiter.isDone()) {
            assertTrue(steps > 2, "the acquire took only " + steps + " steps");
            break;
          }
          try {
            check.accept(run);
          } catch (AssertionError e) {
            throw new AssertionError(
                "seed %s, contended %s, step %s: %s"
                    .formatted(seed, contended, steps, e.getMessage()),
                e);
          }
        }
      }
    }
  }

  private record Grant(BooleanSupplier held, Supplier<CompletableFuture<?>> release) {
    static Grant of(Hold hold) {
      return new Grant(hold::held, hold::releaseAsync);
    }
  }

  /** A client that has just requested a lock, which is free or will soon be released. */
  private static final class Run {
    final SimulatedWorld world;
    final SimulatedClient machine;
    final CompletableFuture<Grant> waiter;
    final List<Boolean> heldOnDelivery = new ArrayList<>();
    private final Locks rival;
    private final Kind rivalKind;

    Run(long seed, Backend backend, Kind kind, boolean contended) {
      world = SimulatedWorld.of(seed);
      world.faults(LATENCY);
      machine = world.client("machine");
      rival = open(backend, world.client("rival"));
      rivalKind = kind == Kind.READER ? Kind.WRITER : kind;
      if (contended) {
        Grant first = await(acquireAsRival(), PROMPT);
        world
            .time()
            .schedule(
                Duration.ofMillis(200),
                () -> {
                  var _ = first.release.get();
                });
      }
      waiter = acquire(open(backend, machine), kind);
      var _ = waiter.thenAccept(grant -> heldOnDelivery.add(grant.held.getAsBoolean()));
    }

    private Locks open(Backend backend, SimulatedClient client) {
      return Locks.on(
          backend.store(client),
          LocksOptions.on(client.scheduler())
              .owner(client.name())
              .leaseTtl(TTL)
              .random(world.randomForScript()));
    }

    void step() {
      world.time().step();
      world.time().advance(Duration.ZERO);
    }

    CompletableFuture<Grant> acquireAsRival() {
      return acquire(rival, rivalKind);
    }

    <T> T await(CompletableFuture<T> call, Duration timeout) {
      assertTrue(world.time().runUntil(call::isDone, timeout), "no result within " + timeout);
      return call.join();
    }
  }

  private static CompletableFuture<Grant> acquire(Locks locks, Kind kind) {
    return switch (kind) {
      case MUTEX -> map(locks.mutex("a").acquireAsync(LONG), Grant::of);
      case MULTI_LOCK ->
          map(
              locks.multiLock("a", "b").acquireAsync(LONG),
              all -> new Grant(all::held, all::releaseAsync));
      case SEMAPHORE -> map(locks.semaphore("a", 1).acquireAsync(LONG), Grant::of);
      case READER -> map(locks.readWriteLock("a").readLock().acquireAsync(LONG), Grant::of);
      case WRITER -> map(locks.readWriteLock("a").writeLock().acquireAsync(LONG), Grant::of);
    };
  }

  /** Like {@code thenApply}, but passes a cancellation back to the call. */
  private static <H> CompletableFuture<Grant> map(
      CompletableFuture<H> call, Function<H, Grant> mapper) {
    CompletableFuture<Grant> grant = call.thenApply(mapper);
    var _ = grant.whenComplete((result, error) -> call.cancel(false));
    return grant;
  }

  private static FaultPlan latencyOnly(Duration delay, Duration requestTimeout) {
    return new FaultPlan(delay, 0, Duration.ZERO, 0, 0, TTL, 0, 0, 0, requestTimeout);
  }
}
