package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every transaction of read-write locks and semaphores with its outcome unknown, whether it arrived
 * or not.
 */
class SharedLostAnswerTest {
  private static final Predicate<Transaction> TAKE = Link.puts(".held.");
  private static final Predicate<Transaction> QUEUE = Link.puts(".queue.");
  private static final Predicate<Transaction> RELEASE = Link.removes(".held.");
  private static final Predicate<Transaction> SEAL =
      Link.removes(".queue.").and(transaction -> transaction.conditions().isEmpty());

  private final LockWorld world = new LockWorld(7);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private static CompletableFuture<Hold> askToWrite(LockWorld.Peer peer) {
    return peer.locks.readWriteLock("a").writeLock().acquireAsync(LONG);
  }

  /** Returns the stored keys of all holders and waiters. */
  private List<String> standing() {
    return world.get(world.bucket().keysAsync("rw.a.>")).items();
  }

  private void assertSoleHolder(Hold held) {
    world.settle();
    assertTrue(held.held());
    assertEquals(1, standing().size(), () -> "one holder and no ticket, got " + standing());
  }

  @ParameterizedTest
  @EnumSource
  void shouldAcquireOnceWhenTheWriteIsIndeterminate(Link.Fault fault) {
    alice.link.plan(TAKE, fault);

    assertSoleHolder(world.get(askToWrite(alice)));
  }

  @ParameterizedTest
  @EnumSource
  void shouldGrantTryAcquireOnceWhenTheWriteIsIndeterminate(Link.Fault fault) {
    alice.link.plan(TAKE, fault);

    var tried = world.get(alice.locks.readWriteLock("a").writeLock().tryAcquireAsync());

    assertSoleHolder(tried.orElseThrow());
  }

  @ParameterizedTest
  @EnumSource
  void shouldEnqueueAWaiterOnceWhenTheQueueWriteIsIndeterminate(Link.Fault fault) {
    var held = world.get(askToWrite(alice));
    bob.link.plan(QUEUE, fault);
    var waiting = askToWrite(bob);
    world.time.advance(Duration.ofSeconds(1));
    assertEquals(2, standing().size());

    world.get(held.releaseAsync());

    assertSoleHolder(world.get(waiting));
  }

  @ParameterizedTest
  @EnumSource
  void shouldGrantOnceToTheFirstWaiterWhenItsWriteIsIndeterminate(Link.Fault fault) {
    var held = world.get(askToWrite(alice));
    var waiting = askToWrite(bob);
    world.settle();
    bob.link.plan(TAKE, fault);

    world.get(held.releaseAsync());

    assertSoleHolder(world.get(waiting));
  }

  @ParameterizedTest
  @EnumSource
  void shouldFreeTheLockWhenTheReleaseIsIndeterminate(Link.Fault fault) {
    var held = world.get(askToWrite(alice));
    alice.link.plan(RELEASE, fault);

    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseAsync()));

    assertEquals(List.of(), standing());
  }

  @ParameterizedTest
  @EnumSource
  void shouldDequeueACancelledWaiterWhenTheRemovalIsIndeterminate(Link.Fault fault) {
    var held = world.get(askToWrite(alice));
    var waiting = askToWrite(bob);
    world.settle();
    bob.link.plan(SEAL, fault);

    waiting.cancel(false);
    world.time.advance(Duration.ofSeconds(1));

    assertSoleHolder(held);
  }

  @ParameterizedTest
  @EnumSource
  void shouldDowngradeOnceWhenTheWriteIsIndeterminate(Link.Fault fault) {
    var writer = world.get(askToWrite(alice));
    alice.link.plan(TAKE, fault);

    var reader = world.get(alice.locks.readWriteLock("a").downgradeAsync(writer));

    assertFalse(writer.held());
    assertSoleHolder(reader);
  }

  @Test
  void shouldFailADowngradeWhenTheWritersLeaseIsLostMeanwhile() {
    var writer = world.get(askToWrite(alice));
    alice.link.loseRenewals();
    world.time.advance(writer.safeFor().minusMillis(1));
    alice.link.plan(TAKE, Link.Fault.LOSE_REQUEST);
    for (int i = 0; i < 4; i++) {
      alice.link.plan(Link.removes("lease."), Link.Fault.LOSE_REQUEST);
    }

    var downgraded = alice.locks.readWriteLock("a").downgradeAsync(writer);
    world.time.advance(Duration.ofMillis(500));

    assertEquals(1, standing().size(), "the store still names the writer");
    var error = assertThrows(CompletionException.class, downgraded::join);
    assertInstanceOf(LockLostException.class, error.getCause());
  }

  @ParameterizedTest
  @EnumSource
  void shouldAcquireOnePermitWhenStoringThePermitCountIsIndeterminate(Link.Fault fault) {
    alice.link.plan(Link.puts(".size"), fault);

    assertTrue(world.get(alice.locks.semaphore("a", 1).acquireAsync(LONG)).held());

    assertTrue(world.get(bob.locks.semaphore("a", 1).tryAcquireAsync()).isEmpty());
  }
}
