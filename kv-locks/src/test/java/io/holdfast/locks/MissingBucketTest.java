package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MissingBucketTest {
  private final LockWorld world = new LockWorld(1);
  private final Locks locks = world.peer("client").locks;

  /** Leaves the client with a handle of a deleted bucket, and without a lease. */
  private void deleteBucket() {
    assertEquals(Optional.empty(), world.get(locks.holderAsync("a")));
    world.get(world.store.deleteBucketAsync("locks"));
  }

  @ParameterizedTest
  @EnumSource
  void shouldRecreateTheBucketForALock(Recipe recipe) {
    deleteBucket();
    assertTrue(world.get(recipe.tryAcquire(locks, LONG)).isPresent());
  }

  @Test
  void shouldRecreateTheBucketForALatchAndABarrier() {
    deleteBucket();
    assertFalse(world.get(locks.latch("a", 1).awaitAsync(TTL)));
    deleteBucket();
    world.get(locks.latch("a", 1).countDownAsync());
    deleteBucket();
    assertEquals(0, world.get(locks.cyclicBarrier("a", 1).awaitAsync(LONG)));
  }
}
