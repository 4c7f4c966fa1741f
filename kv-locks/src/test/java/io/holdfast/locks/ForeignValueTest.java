package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.LockStatus.Grip;
import io.holdfast.locks.internal.client.LockClient;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests locks whose keys were written by hand. */
class ForeignValueTest {
  private final LockWorld world = new LockWorld(7);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private LockStatus.Holder holder() {
    return world.get(alice.locks.statusAsync("a")).holder().orElseThrow();
  }

  private Entry writeByHand(WriteOptions options) {
    alice.acquire("b");
    world.get(world.bucket().putAsync("lock.a", Bytes.utf8("mine"), options));
    return world.get(world.bucket().getAsync("lock.a")).orElseThrow();
  }

  /** Whether this client still had to report {@code lock}. */
  private static boolean isNews(LockWorld.Peer peer, Entry lock) {
    return ((LockClient) peer.locks).session().foreign.check(LockKeys.of("a"), lock);
  }

  @Test
  void shouldBlockWaitersUntilAManuallyWrittenLockValueIsEvicted() {
    var lock = writeByHand(WriteOptions.DEFAULT);
    var waiting = bob.queue("a");
    world.time.advance(TTL.multipliedBy(3));
    assertFalse(waiting.isDone());
    assertFalse(isNews(bob, lock), "the waiter has reported it");
    assertEquals(Grip.FOREIGN, holder().grip());
    assertEquals(Bytes.utf8("mine"), holder().value());

    assertTrue(world.get(alice.locks.evictAsync("a", holder())));

    assertTrue(world.get(waiting).held());
    assertEquals(Grip.HELD, holder().grip());
  }

  /** As after a restore: it has a ticket's content, but no lease that would end it. */
  @Test
  void shouldSkipAManuallyCopiedWaiterEntryInTheQueue() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");
    var ticket = world.get(world.bucket().entriesAsync("queue.a.*.*")).items().get(0);
    var copy = WriteOptions.DEFAULT.headers(ticket.headers());
    world.get(world.bucket().putAsync("queue.a.0123.4567", ticket.value(), copy));
    world.get(held.releaseAsync());
    world.get(world.get(waiting).releaseAsync());

    assertEquals(Optional.empty(), world.get(alice.locks.mutex("a").tryAcquireAsync()));
    world.settle();
    assertTrue(world.get(alice.locks.mutex("a").tryAcquireAsync()).isPresent());
  }

  @Test
  void shouldReportAManualOverwriteOfAHeldLockThatHasWaiters() {
    alice.acquire("a");
    var waiting = bob.queue("a");
    world.time.advance(TTL.dividedBy(2));
    world.get(world.bucket().putAsync("lock.a", Bytes.utf8("mine"), WriteOptions.DEFAULT));
    world.settle();

    assertFalse(isNews(bob, world.get(world.bucket().getAsync("lock.a")).orElseThrow()));
    assertFalse(waiting.isDone());
  }

  @Test
  void shouldShowTheStatusOfAValueWithMalformedHeaders() {
    writeByHand(WriteOptions.DEFAULT.headers(Headers.of("Lock-Grant", "-1", "Lock-Host", "=")));

    assertEquals(Grip.FOREIGN, holder().grip());
    assertTrue(world.get(alice.locks.evictAsync("a", holder())));
  }

  @Test
  void shouldNotReportALockWithAForeignValueAsFree() {
    writeByHand(WriteOptions.DEFAULT);
    var seen = new ArrayList<Object>();
    bob.locks.observe(
        "a",
        new HolderObserver() {
          @Override
          public void onHolder(LockStatus.Holder holder) {
            seen.add(holder.grip());
          }

          @Override
          public void onFree() {
            seen.add("free");
          }
        });
    world.settle();

    assertTrue(world.get(alice.locks.evictAsync("a", holder())));
    world.settle();

    assertEquals(List.of(Grip.FOREIGN, "free"), seen);
  }

  @Test
  void shouldReportAForeignValueOnTryAcquire() {
    var lock = writeByHand(WriteOptions.DEFAULT);

    assertTrue(world.get(bob.locks.mutex("a").tryAcquireAsync()).isEmpty());
    world.settle();

    assertFalse(isNews(bob, lock));
    assertTrue(isNews(alice, lock), "she has not met it yet");
  }

  @Test
  void shouldTreatALockRecordWithoutALeaseAsForeign() {
    alice.acquire("other");
    var record = world.get(world.bucket().getAsync("lock.other")).orElseThrow();

    writeByHand(WriteOptions.DEFAULT.headers(record.headers()));

    assertEquals(Grip.FOREIGN, holder().grip());
    assertTrue(world.get(bob.locks.evictAsync("a", holder())));
    assertTrue(bob.acquire("a").held());
  }

  @Test
  void shouldLoseTheLockWhenItsEntryIsOverwritten() {
    var held = alice.acquire("a");
    world.get(world.bucket().putAsync("lock.a", Bytes.utf8("mine"), WriteOptions.DEFAULT));

    world.time.advance(TTL);

    assertEquals(new HoldState.Lost(new LossReason.Forced()), held.state());
    assertEquals(Grip.FOREIGN, holder().grip());
  }

  @Test
  void shouldEvictALockDuringItsMinimumHoldTime() {
    var held = world.get(alice.locks.mutex("a").atLeast(LockWorld.LONG).acquireAsync(TTL));
    world.get(held.releaseAsync());
    var resting = holder();

    assertTrue(world.get(bob.locks.evictAsync("a", resting)));

    assertTrue(world.get(bob.locks.mutex("a").tryAcquireAsync()).isPresent());
    assertFalse(world.get(bob.locks.evictAsync("a", resting)), "another holds it now");
  }
}
