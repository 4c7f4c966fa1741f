package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LockNamesTest {
  private final LockWorld world = new LockWorld(17);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  @Test
  void shouldListOnlyLocksWithAHolderOrWaiter() {
    alice.acquire("front door, ground floor");
    var _ = bob.queue("front door, ground floor");
    alice.acquire("attic.hatch");
    world.get(alice.acquire("cellar").releaseAsync());

    assertEquals(
        List.of("attic.hatch", "front door, ground floor"), world.get(bob.locks.namesAsync()));
  }
}
