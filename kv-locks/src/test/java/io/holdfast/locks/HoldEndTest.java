package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldWork;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a hold ends, and when the next client may have its lock. */
class HoldEndTest {
  private final LockWorld world = new LockWorld(6);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");

  private HeldLock acquireFor(Duration longest) {
    return (HeldLock) world.get(alice.locks.mutex("a").atMost(longest).acquireAsync(LONG));
  }

  @Test
  void shouldKeepOnlyTheLocksOfRunningWorkWhenTheClientCloses() {
    var working = alice.acquire("working");
    world.get(alice.locks.mutex("idle").atLeast(LONG).acquireAsync(LONG));
    HoldWork.of(working).beginSupervised();
    var afterWork = bob.queue("working");
    var afterIdle = bob.queue("idle");

    world.get(alice.locks.closeAsync());
    world.time.advance(ofSeconds(5));
    assertFalse(working.held());
    assertFalse(afterWork.isDone());
    assertTrue(afterIdle.isDone());

    world.get(working.releaseAsync());
    world.settle();
    assertTrue(afterWork.isDone());
  }

  @Test
  void shouldFreeTheLockOfWorkThatNeverEndsWhenItsLeaseExpires() {
    HoldWork.of(alice.acquire("a")).beginSupervised();
    var waiting = bob.queue("a");

    world.get(alice.locks.closeAsync());

    assertFalse(world.time.runUntil(waiting::isDone, ofMillis(9900)));
    assertTrue(world.time.runUntil(waiting::isDone, ofSeconds(1)));
  }

  @Test
  void shouldFreeAllLocksAtOnceWhenTheClientClosesWithoutRunningWork() {
    alice.acquire("a");

    world.get(alice.locks.closeAsync());

    assertEquals(List.of(), world.keys("lock.>"));
    assertEquals(List.of(), world.keys("lease.>"));
  }

  @Test
  void shouldWaitForTheLeaseToBeDeletedWhenClosing() {
    alice.acquire("a");
    var writes = alice.link.stall("commitAsync");

    var closed = alice.locks.closeAsync();
    world.settle();
    assertFalse(closed.isDone());

    writes.remove().deliver();
    world.settle();
    assertTrue(closed.isDone());
  }

  @Test
  void shouldKeepADismissedLockTakenUntilItsRelease() {
    var held = alice.acquire("a");
    var waiting = bob.queue("a");

    HeldLock.dismiss(held);
    world.time.advance(TTL.multipliedBy(2));

    assertFalse(held.held());
    assertFalse(waiting.isDone());
    assertEquals(ReleaseOutcome.HANDED_OVER, world.get(held.releaseAsync()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void shouldCountARestartedMaximumTimeFromTheRestart(int seconds) {
    var held = acquireFor(ofSeconds(5));
    var lost = held.lost().toCompletableFuture();
    world.time.advance(ofSeconds(2));

    world.get(held.restartMaximumAsync(ofSeconds(seconds)));

    assertEquals(ofSeconds(seconds), held.maximum());
    world.time.advance(ofSeconds(seconds).minusMillis(1));
    assertTrue(held.held());
    world.time.advance(ofMillis(2));
    assertEquals(new LossReason.TimeUp(ofSeconds(seconds)), lost.getNow(null));
  }

  @Test
  void shouldNotRestartAMaximumTimeThatEndsBeforeTheCallIsHandled() {
    var held = acquireFor(ofSeconds(5));
    alice.scheduler.pause();
    var restarted = held.restartMaximumAsync(LONG);
    world.time.advance(ofSeconds(5));
    alice.scheduler.resume();

    assertInstanceOf(LockLostException.class, world.failure(restarted));
    assertInstanceOf(LockLostException.class, world.failure(held.restartMaximumAsync(LONG)));
    assertFalse(held.held());
  }

  @Test
  void shouldNotifyStateListenersOfARelease() {
    var held = alice.acquire("a");
    var states = new ArrayList<HoldState>();
    held.onState(states::add);

    world.get(held.releaseAsync());
    world.settle();

    assertEquals(List.of(new HoldState.Held(), new HoldState.Released()), states);
  }

  @Test
  void shouldFailPendingValueUpdatesWhenTheLockIsLost() {
    var held = alice.acquire("a");
    alice.link.cut();

    var sent = held.updateValueAsync(Bytes.utf8("first"));
    var queued = held.updateValueAsync(Bytes.utf8("second"));

    assertInstanceOf(IndeterminateException.class, world.failure(sent));
    assertInstanceOf(LockLostException.class, world.failure(queued));
  }

  @Test
  void shouldFailToEnsureAReleasedHold() {
    var held = alice.acquire("a");
    world.get(held.releaseAsync());

    assertThrows(LockLostException.class, () -> held.ensureHeldFor(ofSeconds(1)));
  }

  @Test
  void shouldReportALossWhenTheBucketIsDeletedBeforeTheRelease() {
    var held = alice.acquire("a");
    world.get(world.store.deleteBucketAsync("locks"));

    assertEquals(ReleaseOutcome.LOST, world.get(held.releaseAsync()));
  }

  @Test
  void shouldStillReleaseAfterManyReleasesHaveFailed() {
    var held = alice.acquire("a");
    for (int i = 0; i < 300; i++) {
      alice.link.failNext("commitAsync", new UnavailableException("no leader"));
    }

    assertEquals(ReleaseOutcome.RELEASED, world.get(held.releaseAsync()));
    assertEquals(List.of(), world.keys("lock.>"));
  }

  @Test
  void shouldNotReturnFromCloseWhileTheReleaseIsUnanswered() throws Exception {
    var held = alice.acquire("a");
    world.settle();
    alice.link.cut();
    var closing = new Thread(held::close);

    closing.start();

    Eventually.until(
        Duration.ofSeconds(30),
        "close to wait or return",
        () -> !closing.isAlive() || closing.getState() == Thread.State.TIMED_WAITING);
    assertTrue(closing.isAlive());
    alice.link.heal();
    world.get(held.releaseAsync());
    closing.join();
  }
}
