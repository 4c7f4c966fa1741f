package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A waiter costs the same messages and bytes at any queue length. */
@Tag("G30")
@Tag("extended")
class QueueCostTest {
  private record Cost(double messages, double bytes) {
    static Cost of(List<LockWorld.Peer> clients, double waiters) {
      return new Cost(
          clients.stream().mapToInt(client -> client.link.messages()).sum() / waiters,
          clients.stream().mapToLong(client -> client.link.bytes()).sum() / waiters);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldServeALongQueueInOrderAtConstantCost(Recipe recipe) {
    assertConstant(queue(recipe, 20, 1, true), queue(recipe, 1_000, 1, true));
    assertConstant(queue(recipe, 20, 10, true), queue(recipe, 500, 10, true));
    assertConstant(queue(recipe, 20, 20, true), queue(recipe, 200, 200, true));
  }

  @ParameterizedTest
  @EnumSource
  void shouldTimeOutALongQueueAtConstantCost(Recipe recipe) {
    assertConstant(queue(recipe, 20, 1, false), queue(recipe, 1_000, 1, false));
    assertConstant(queue(recipe, 20, 20, false), queue(recipe, 200, 200, false));
  }

  @Test
  void shouldKeepTheCostPerPartyConstantAsABarrierGrows() {
    assertConstant(barrier(10), barrier(100));
  }

  @Test
  void shouldKeepTheCostPerPermitConstantAsASemaphoreGrows() {
    assertConstant(permits(10), permits(1_000));
  }

  @Test
  void shouldShareOneWatchAmongTheWaitersOfALatch() {
    var world = new LockWorld(1);
    var client = world.peer("client");
    var latch = client.locks.latch("a", 1);
    var impatient = latch.awaitAsync(Duration.ofSeconds(1));
    world.settle();
    var waits = Stream.generate(() -> latch.awaitAsync(LONG)).limit(5_000).toList();
    assertFalse(world.get(impatient));
    world.settle();

    world.get(latch.countDownAsync());

    waits.forEach(wait -> assertTrue(world.get(wait)));
    assertEquals(2, client.link.watches());
  }

  private static void assertConstant(Cost few, Cost many) {
    assertTrue(
        many.messages <= 1.5 * few.messages && many.bytes <= 1.5 * few.bytes,
        few + " grew to " + many);
  }

  private static List<LockWorld.Peer> clients(LockWorld world, int count) {
    return IntStream.range(0, count).mapToObj(i -> world.peer("client" + i)).toList();
  }

  private static Cost queue(Recipe recipe, int waiters, int clientCount, boolean served) {
    var world = new LockWorld(1);
    var holder =
        world.get(recipe.blocker().tryAcquire(world.peer("holder").locks, LONG)).orElseThrow();
    var clients = clients(world, clientCount);
    var order = new ArrayList<Integer>();
    var calls = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < waiters; i++) {
      int place = i;
      calls.add(
          recipe
              .tryAcquire(clients.get(i % clientCount).locks, served ? LONG : TTL)
              .thenAccept(grant ->
                  grant.ifPresent(release -> {
                    order.add(place);
                    release.run();
                  })));
      world.settle();
    }
    world.time.advance(Duration.ofSeconds(15));
    holder.run();
    calls.forEach(world::get);
    world.settle();

    if (recipe.blocker() != recipe) {
      // Readers hold together, so their callbacks may overtake each other.
      Collections.sort(order);
    }
    assertEquals(IntStream.range(0, served ? waiters : 0).boxed().toList(), order);
    assertEquals(List.of(), world.get(world.bucket().keysAsync("queue.>", "*.*.queue.>")).items());
    return Cost.of(clients, waiters);
  }

  private static Cost barrier(int parties) {
    var world = new LockWorld(1);
    var clients = clients(world, parties);
    var places = new ArrayList<CompletableFuture<Integer>>();
    for (var client : clients) {
      places.add(client.locks.cyclicBarrier("a", parties).awaitAsync(LONG));
      world.settle();
    }
    assertEquals(
        IntStream.range(0, parties).boxed().toList(), places.stream().map(world::get).toList());
    return Cost.of(clients, parties);
  }

  private static Cost permits(int permits) {
    var world = new LockWorld(1);
    var client = world.peer("client");
    for (int i = 0; i < permits; i++) {
      assertTrue(world.get(client.locks.semaphore("a", permits).acquireAsync(LONG)).held());
    }
    return Cost.of(List.of(client), permits);
  }
}
