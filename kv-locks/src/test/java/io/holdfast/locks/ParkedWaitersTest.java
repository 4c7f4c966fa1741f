package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Waiters that send nothing while an older one of their client waits are not forgotten. */
@Tag("G30")
@Tag("extended")
class ParkedWaitersTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(5, 1_000));

  @ParameterizedTest
  @EnumSource
  void shouldGrantToEveryWaiterWithALongTimeoutUnderFaults(Recipe recipe) {
    for (long seed : Seeds.range(SEEDS).toArray()) {
      var world = SimulatedWorld.of(seed);
      var random = new SplittableRandom(seed);
      world.faults(FaultPlan.HARSH);
      var clients = Stream.of("a", "b", "c").map(world::client).toList();
      var locks =
          clients.stream()
              .map(client ->
                  Locks.on(
                      client.store(), LocksOptions.on(client.scheduler()).random(random.split())))
              .toList();
      var patient = new ArrayList<CompletableFuture<?>>();
      for (int i = 0; i < 40; i++) {
        int client = random.nextInt(3);
        boolean waits = random.nextBoolean();
        var timeout = waits ? Duration.ofDays(1) : Duration.ofMillis(random.nextInt(1, 5_000));
        var call =
            (i % 3 == 0 ? recipe.blocker() : recipe)
                .tryAcquire(locks.get(client), timeout)
                .thenAccept(grant ->
                    grant.ifPresent(
                        release -> world.time().schedule(Duration.ofMillis(300), release)));
        if (waits && client > 0) {
          patient.add(call);
        }
        world.time().advance(Duration.ofMillis(random.nextInt(200)));
      }
      clients.get(0).disconnect();
      world.time().advance(TTL);
      world.faults(FaultPlan.NONE);

      var all = CompletableFuture.allOf(patient.toArray(CompletableFuture<?>[]::new));
      assertTrue(world.time().runUntil(all::isDone, TTL.multipliedBy(4)), "seed " + seed);
      all.join();
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldTakeOverFromADeadHolderWhileWaitersKeepTimingOut(Recipe recipe) {
    var world = new LockWorld(1);
    var dead = world.peer("dead");
    world.get(recipe.blocker().tryAcquire(dead.locks, LONG));
    dead.link.cut();
    var clients = List.of(world.peer("a"), world.peer("b"));
    var granted = new AtomicInteger();

    // Each waiter is the oldest of its client for only 40 ms.
    for (int i = 0; i < 520; i++) {
      var _ =
          recipe
              .tryAcquire(clients.get(i % 2).locks, Duration.ofMillis(500))
              .thenAccept(grant -> grant.ifPresent(release -> granted.incrementAndGet()));
      world.time.advance(Duration.ofMillis(20));
    }

    assertTrue(granted.get() > 0);
  }
}
