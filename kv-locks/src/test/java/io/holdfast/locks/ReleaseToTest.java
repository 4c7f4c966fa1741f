package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a release to a chosen waiter keeps the order of the others (guarantee G30). */
@Tag("G30")
class ReleaseToTest {
  private final LockWorld world = new LockWorld(31);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final LockWorld.Peer carol = world.peer("carol");
  private final LockWorld.Peer dave = world.peer("dave");

  private LockStatus.Waiter waiter(String owner) {
    return world.get(alice.locks.statusAsync("door")).waiters().stream()
        .filter(waiter -> waiter.owner().equals(owner))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void shouldGrantToTheChosenWaiterAndKeepTheOrderOfTheOthers() {
    var held = alice.acquire("door");
    var second = bob.queue("door");
    var third = carol.queue("door");
    var fourth = dave.queue("door");

    assertEquals(ReleaseOutcome.HANDED_OVER, world.get(held.releaseToAsync(waiter("carol"))));

    var carols = world.get(third);
    assertTrue(carols.token().isAfter(held.token()));
    world.time.advance(LockWorld.TTL.multipliedBy(2));
    assertFalse(second.isDone() || fourth.isDone());
    var unused = carols.releaseAsync();
    var bobs = world.get(second);
    assertFalse(fourth.isDone());
    unused = bobs.releaseAsync();
    assertTrue(world.get(fourth).held());
  }

  @Test
  void shouldGrantToTheFirstWaiterWhenTheChosenOneHasLeft() {
    var held = alice.acquire("door");
    var second = bob.queue("door");
    var third = carol.queue("door");
    var chosen = waiter("carol");
    third.cancel(false);
    world.settle();

    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseToAsync(chosen)));

    assertTrue(world.get(second).held());
  }
}
