package io.holdfast.junit.stop;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.LogText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every drain ends within its timeout plus the longer of the lease TTL and the close timeout. */
class DrainLimitTest {
  private static final Duration TIMEOUT = ofSeconds(2);

  enum Kind {
    IDLE_LOCKS,
    HELD_LOCK,
    ELECTIONS,
    JOBS,
    SPREAD_JOBS,
    PARTITIONS
  }

  private final SimulatedWorld world = SimulatedWorld.of(11);
  private final SimulatedClient process = world.client("a");
  private final LocksOptions defaults =
      LocksOptions.on(process.scheduler()).random(world.randomForScript());

  static List<Arguments> settings() {
    var all = new ArrayList<Arguments>();
    for (Kind kind : Kind.values()) {
      for (boolean silent : List.of(false, true)) {
        all.add(Arguments.of(kind, silent, 10, 5));
        all.add(Arguments.of(kind, silent, 3, 8));
        all.add(Arguments.of(kind, silent, 20, 0));
      }
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("settings")
  void shouldEndInTimeIfTheStoreIsDown(Kind kind, boolean silent, int ttl, int closeTimeout) {
    var drain =
        start(kind, defaults.leaseTtl(ofSeconds(ttl)).closeTimeout(ofSeconds(closeTimeout)));
    world.time().advance(ofSeconds(5));
    if (silent) {
      process.disconnect();
    } else {
      world.server().kill();
    }

    var drained = drain.apply(TIMEOUT);
    world.time().advance(TIMEOUT.plusSeconds(Math.max(ttl, closeTimeout)).plusMillis(10));

    assertTrue(drained.isDone());
    assertFalse(drained.isCompletedExceptionally());
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotGiveUpOnAStoreThatAnswers(Kind kind) {
    var drain = start(kind, defaults);
    world.time().advance(ofSeconds(5));

    try (var log = new LogText()) {
      assertTrue(world.time().runUntil(drain.apply(TIMEOUT)::isDone, TIMEOUT.plusSeconds(1)));
      world.time().advance(ofSeconds(30));

      assertEquals(0, log.lines("Timed out"), log.all());
    }
  }

  /** Starts a client that has a lease, and returns its drain. */
  private Function<Duration, CompletableFuture<?>> start(Kind kind, LocksOptions options) {
    KeyValueStore store = process.store();
    return switch (kind) {
      case IDLE_LOCKS, HELD_LOCK -> {
        var locks = Locks.on(store, options);
        var held = locks.mutex("a").acquireAsync(TIMEOUT);
        if (kind == Kind.IDLE_LOCKS) {
          var _ = held.thenCompose(hold -> hold.releaseAsync());
        }
        yield locks::drainAsync;
      }
      case ELECTIONS -> {
        var elections = Elections.on(store, options);
        var _ = elections.election("a").campaignAsync(Bytes.EMPTY);
        yield elections::drainAsync;
      }
      case JOBS, SPREAD_JOBS -> {
        var jobs = Jobs.on(store, options);
        jobs.start(
            kind == Kind.JOBS ? JobOptions.DEFAULT : JobOptions.DEFAULT.spread(),
            Job.every("a", ofSeconds(1), run -> {}));
        yield jobs::drainAsync;
      }
      case PARTITIONS -> {
        var partitions = Partitions.on(store, options);
        var _ = partitions.of("a", List.of("x", "y")).repeat((partition, hold) -> false);
        yield partitions::drainAsync;
      }
    };
  }
}
