package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Futures;
import io.holdfast.locks.internal.hold.AsyncSection;
import io.holdfast.locks.internal.hold.ClosingClient;
import io.holdfast.simulation.support.LogText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a client leaves in the store when it closes during a task, in virtual time. */
class CloseDuringWorkTest {
  private final LockWorld world = new LockWorld(7);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final CompletableFuture<Void> work = new CompletableFuture<>();

  private void start(Mutex mutex, CompletionStage<Void> stage) {
    var started = new CompletableFuture<>();
    var _ =
        mutex.whileHeldAsync(
            LONG,
            held -> {
              started.complete(null);
              return stage;
            });
    world.get(started);
  }

  @Test
  void shouldKeepTheLockOfACancelledStageUntilTheLeaseExpires() {
    start(alice.locks.mutex("a"), work);
    var rival = bob.queue("a");

    world.get(alice.locks.closeAsync());

    assertFalse(world.time.runUntil(rival::isDone, ofMillis(9900)));
    assertTrue(work.isCancelled());
    assertTrue(world.time.runUntil(rival::isDone, ofSeconds(1)));
  }

  @Test
  void shouldKeepTheMarginAfterCancellingAStageAtItsMaximumTime() {
    start(alice.locks.mutex("a").atMost(ofSeconds(2)), work);
    var rival = bob.queue("a");

    assertTrue(world.time.runUntil(work::isCancelled, ofSeconds(3)));

    assertFalse(world.time.runUntil(rival::isDone, ofMillis(990)));
    assertTrue(world.time.runUntil(rival::isDone, ofMillis(20)));
  }

  @Test
  void shouldHandEachLockOverWhenItsOwnTaskStops() {
    var slower = new CompletableFuture<Void>();
    start(alice.locks.mutex("a").atLeast(LONG), work.minimalCompletionStage());
    start(alice.locks.mutex("b"), slower.minimalCompletionStage());
    world.get(alice.locks.closeAsync());

    work.complete(null);
    world.settle();
    assertEquals(List.of("lock.b"), world.keys("lock.>"));

    for (int i = 0; i < 3; i++) {
      alice.link.failNext("commitAsync", new UnavailableException("no leader"));
    }
    slower.complete(null);
    world.time.advance(ofSeconds(1));
    assertEquals(List.of(), world.keys(">"));
  }

  @Test
  void shouldRetryTheLastHandOverWithoutATimer() {
    start(alice.locks.mutex("a"), work.minimalCompletionStage());
    world.get(alice.locks.closeAsync());
    alice.link.failNext("commitAsync", new UnavailableException("no leader"));
    alice.link.failNext("commitAsync", new UnavailableException("no leader"));

    work.complete(null);
    world.settle();

    assertEquals(List.of(), world.keys(">"));
  }

  @Test
  void shouldRemoveHandlesAndTicketsBeforeTheCloseCompletes() {
    alice.link.delay(ofMillis(20));
    start(alice.locks.mutex("a"), work);
    alice.acquire("plain");
    bob.acquire("busy");
    for (int i = 0; i < 12; i++) {
      var unusedBehindOwn = alice.ask("plain");
      var unusedBehindOther = alice.ask("busy");
    }
    world.time.advance(ofSeconds(1));

    world.get(alice.locks.closeAsync().thenRun(alice.link::cut));

    assertEquals(List.of(), world.keys("queue.>"));
    assertEquals(List.of("lock.a", "lock.busy"), world.keys("lock.>"));
  }

  @Test
  void shouldBreakABarrierBeforeTheCloseCompletes() {
    alice.link.delay(ofMillis(20));
    start(alice.locks.mutex("a"), work);
    var _ = alice.locks.cyclicBarrier("round", 3).awaitAsync(LONG);
    var other = bob.locks.cyclicBarrier("round", 3).awaitAsync(LONG);
    world.time.advance(ofSeconds(1));
    alice.link.failNext("commitAsync", new UnavailableException("no leader"));
    alice.link.failNext("commitAsync", new UnavailableException("no leader"));

    world.get(alice.locks.closeAsync().thenRun(alice.link::cut));

    assertTrue(world.time.runUntil(other::isDone, ofMillis(100)));
    assertInstanceOf(BarrierBrokenException.class, world.failure(other));
  }

  @Test
  void shouldNotStartATaskWhoseGrantArrivesAfterTheClose() {
    var grant = CompletableFuture.completedFuture(alice.acquire("a"));
    world.get(alice.locks.closeAsync());

    var result =
        AsyncSection.run(
            () -> grant, held -> CompletableFuture.completedFuture(work.complete(null)));

    var lost = assertInstanceOf(LockLostException.class, world.failure(result));
    assertEquals(LockLostException.Outcome.NOT_COMMITTED, lost.outcome());
    assertFalse(work.isDone());
    assertEquals(List.of(), world.keys(">"));
  }

  @Test
  void shouldRetryTheRemovalOfHandlesAndTickets() {
    start(alice.locks.mutex("a"), work);
    alice.acquire("plain");
    bob.acquire("busy");
    var _ = alice.queue("busy");
    alice.link.failNext("commitAsync", new UnavailableException("no leader"));
    alice.link.failNext("commitAsync", new UnavailableException("no leader"));

    assertTrue(world.time.runUntil(alice.locks.closeAsync()::isDone, ofSeconds(1)));

    assertEquals(List.of(), world.keys("queue.>"));
    assertEquals(List.of("lock.a", "lock.busy"), world.keys("lock.>"));
  }

  @Test
  void shouldStopRetryingWhenTheLeaseHasExpired() {
    start(alice.locks.mutex("a"), work);
    alice.acquire("plain");
    alice.link.cut();

    assertTrue(world.time.runUntil(alice.locks.closeAsync()::isDone, ofSeconds(20)));
  }

  @Test
  void shouldWarnBeforeTheLeaseExpiresIfTheStoreIsCutOff() {
    start(alice.locks.mutex("a"), work.minimalCompletionStage());
    alice.acquire("plain");
    var rival = bob.queue("a");
    alice.link.requestTimeout(ofSeconds(30));
    alice.link.cut();
    world.time.advance(ofSeconds(6));

    try (var log = new LogText()) {
      var _ = alice.locks.closeAsync();
      world.time.advance(ofMillis(2900));
      assertEquals(0, log.lines("under the locks [a]"), "the lock is still safe");
      world.time.advance(ofMillis(200));

      assertEquals(1, log.lines("under the locks [a]"), log.all());
      assertFalse(rival.isDone());
      assertTrue(world.time.runUntil(rival::isDone, ofSeconds(2)));
    }
  }

  @Test
  void shouldEndABoundedDrainWhileTheStoreIsUnreachable() throws Exception {
    var locks =
        Locks.on(alice.link.store(), LocksOptions.on(alice.scheduler).closeTimeout(ofMillis(10)));
    world.get(locks.mutex("a").acquireAsync(LONG));
    alice.link.cut();
    var closed = locks.closeAsync();
    world.settle();

    DrainReport report = ((ClosingClient) locks).drainBounded(LONG);

    assertEquals("a", report.left().get(0).lock());
    assertFalse(closed.isDone());
  }

  @Test
  void shouldFailABoundedDrainIfTheSchedulerRunsNoTasks() {
    var locks =
        Locks.on(alice.link.store(), LocksOptions.on(alice.scheduler).closeTimeout(ofMillis(10)));

    assertThrows(
        UnavailableException.class, () -> ((ClosingClient) locks).drainBounded(ofMillis(1)));
  }

  private CompletableFuture<Optional<Runnable>> onAnotherThread(Recipe recipe) {
    var granted = new CompletableFuture<Optional<Runnable>>();
    CompletableFuture.runAsync(() -> Futures.forward(recipe.tryAcquire(alice.locks, LONG), granted))
        .join();
    return granted;
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepAHandleOfAnotherThreadUntilItIsReleased(Recipe recipe) {
    var request = onAnotherThread(recipe);
    Runnable release = world.get(request).orElseThrow();
    var rival = recipe.blocker().tryAcquire(bob.locks, LONG);

    world.get(alice.locks.closeAsync());
    assertFalse(world.time.runUntil(rival::isDone, ofSeconds(5)));

    release.run();
    assertTrue(world.time.runUntil(rival::isDone, ofMillis(100)));
  }

  @Test
  void shouldKeepEveryPartOfAnotherThreadsMultiLock() {
    world.get(onAnotherThread(Recipe.MULTI_LOCK));
    alice.acquire("own");

    world.get(alice.locks.drainAsync(ofSeconds(1)));

    assertEquals(List.of("lock.a", "lock.b"), world.keys("lock.>").stream().sorted().toList());
  }
}
