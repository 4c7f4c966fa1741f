package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.StateUsage;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a full store serves holders and waiters, and refuses new callers. */
@Tag("G30")
class FullStoreTest {
  private final LockWorld world = new LockWorld(1);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final LockWorld.Peer carol = world.peer("carol with a label that is a little longer");

  @Test
  void shouldHandOverToEveryWaiterWhenTheStoreIsFull() {
    var held = alice.acquire("a");
    var bobs = bob.queue("a");
    var carols = carol.queue("a");
    fill();

    assertEquals(ReleaseOutcome.HANDED_OVER, world.get(held.releaseAsync()));
    assertEquals(ReleaseOutcome.HANDED_OVER, world.get(world.get(bobs).releaseAsync()));
    assertEquals(ReleaseOutcome.RELEASED, world.get(world.get(carols).releaseAsync()));
  }

  @Test
  void shouldGrantToTheFirstWaiterWhenTheHolderDies() {
    alice.acquire("a");
    var bobs = bob.queue("a");
    fill();

    alice.scheduler.kill();

    assertTrue(world.get(bobs).held());
  }

  @Test
  void shouldGrantToWaitingReadersAndWritersWhenTheStoreIsFull() {
    var writing = world.get(alice.locks.readWriteLock("a").writeLock().acquireAsync(LONG));
    var bobs = bob.locks.readWriteLock("a").readLock().acquireAsync(LONG);
    world.settle();
    var carols = carol.locks.readWriteLock("a").writeLock().acquireAsync(LONG);
    world.settle();
    fill();

    world.get(writing.releaseAsync());
    world.get(world.get(bobs).releaseAsync());

    assertTrue(world.get(carols).held());
  }

  @Test
  void shouldKeepTheWriteLockWhenADowngradeExceedsTheQuota() {
    var lock = alice.locks.readWriteLock("a");
    var writing = world.get(lock.writeLock().acquireAsync(LONG));
    fill();

    var failure =
        assertThrows(CompletionException.class, () -> world.get(lock.downgradeAsync(writing)));

    assertInstanceOf(LimitExceededException.class, failure.getCause());
    assertTrue(writing.held());
  }

  @Test
  void shouldHandOverPermitsWhenTheStoreIsFull() {
    var held = world.get(alice.locks.semaphore("a", 1).acquireAsync(LONG));
    var bobs = bob.locks.semaphore("a", 1).acquireAsync(LONG);
    world.settle();
    fill();

    world.get(held.releaseAsync());

    assertTrue(world.get(bobs).held());
  }

  @Test
  void shouldRejectANewWaiterWithoutLeavingKeys() {
    var held = alice.acquire("a");
    bob.acquire("other");
    fill();

    var failure = assertThrows(CompletionException.class, () -> world.get(bob.ask("a")));

    assertInstanceOf(LimitExceededException.class, failure.getCause());
    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseAsync()));
    quota(StateUsage.NO_QUOTA);
    assertTrue(bob.acquire("a").held());
  }

  @Test
  void shouldKeepRenewingAHeldLockWhenTheStoreIsFull() {
    var held = alice.acquire("a");
    fill();

    world.time.advance(TTL.multipliedBy(50));

    assertTrue(held.held(), "a renewal was refused");
  }

  private void fill() {
    quota(1);
  }

  private void quota(long bytes) {
    world.get(((LocalStore) world.store).submit(new Command.SetQuota(bytes)));
  }
}
