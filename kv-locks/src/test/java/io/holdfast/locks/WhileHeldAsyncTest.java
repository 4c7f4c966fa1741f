package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G48")
class WhileHeldAsyncTest {
  private final LockWorld world = new LockWorld(37);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final Mutex mutex = alice.locks.mutex("a");
  private final CompletableFuture<String> work = new CompletableFuture<>();

  @Test
  void shouldHoldTheLockUntilTheAsyncTaskCompletes() {
    var result = mutex.whileHeldAsync(LONG, held -> work);
    world.time.advance(TTL.multipliedBy(2));
    assertFalse(isFree());

    work.complete("done");

    assertEquals("done", world.get(result));
    assertTrue(isFree());
  }

  @Test
  void shouldNotReportALossAfterAWallClockJumpLongerThanTheLease() {
    var result = mutex.whileHeldAsync(LONG, held -> work);
    world.settle();

    alice.scheduler.wallError(TTL.multipliedBy(100));
    work.complete("done");

    assertEquals("done", world.get(result));
  }

  @Test
  void shouldReportALossWhenSystemSleepOutlastsTheLease() {
    var result = mutex.whileHeldAsync(LONG, held -> work);
    world.settle();

    alice.scheduler.suspend();
    world.time.advance(TTL.multipliedBy(2));
    alice.scheduler.resume();
    work.complete("done");

    assertInstanceOf(LockLostException.class, failure(result));
  }

  @Test
  void shouldFailWithTheTasksException() {
    var thrown = new AssertionError("broken");

    assertSame(
        thrown,
        failure(
            mutex.whileHeldAsync(
                LONG,
                held -> {
                  throw thrown;
                })));
    assertTrue(isFree());
  }

  @Test
  void shouldReleaseTheLockWhenTheTaskReturnsNull() {
    assertInstanceOf(NullPointerException.class, failure(mutex.whileHeldAsync(LONG, held -> null)));
    assertTrue(isFree());
  }

  @Test
  void shouldKeepTheLockUntilTheTaskEndsWhenTheCallerTimesOut() {
    var result = mutex.whileHeldAsync(LONG, held -> work);
    world.settle();

    result.completeExceptionally(new TimeoutException());
    world.time.advance(TTL.multipliedBy(2));
    assertFalse(work.isDone());
    assertFalse(isFree());

    work.complete("late");
    world.settle();
    assertTrue(isFree());
  }

  @Test
  void shouldReportThatATaskFinishedAfterItsLockWasLost() {
    var result = mutex.whileHeldAsync(LONG, held -> work.minimalCompletionStage());
    world.settle();
    alice.link.cut();
    world.time.advance(TTL);

    work.complete("late");

    var lost = assertInstanceOf(LockLostException.class, failure(result));
    assertEquals(LockLostException.Outcome.COMMITTED, lost.outcome());
  }

  @Test
  void shouldNotStartTheTaskIfTheCallerCompletesTheFutureBeforeTheGrant() {
    var blocker = bob.acquire("a");
    var started = new AtomicBoolean();
    var result =
        mutex.whileHeldAsync(
            LONG, held -> CompletableFuture.completedFuture(started.getAndSet(true)));
    world.settle();

    result.complete(false);
    world.get(blocker.releaseAsync());
    world.settle();

    assertFalse(started.get());
    assertTrue(isFree());
  }

  @Test
  void shouldFailWhenTheLockIsNotGrantedInTime() {
    bob.acquire("a");

    assertInstanceOf(LockTimeoutException.class, failure(mutex.whileHeldAsync(TTL, held -> work)));
  }

  @Test
  void shouldCancelTheStageAndFailWhenTheLockIsLost() {
    var result = mutex.whileHeldAsync(LONG, held -> work);
    world.settle();

    alice.link.cut();

    var lost = assertInstanceOf(LockLostException.class, failure(result));
    assertEquals(LockLostException.Outcome.UNKNOWN, lost.outcome());
    assertTrue(work.isCancelled());
  }

  @Test
  void shouldRunOnAFreeLockWithATimeoutOfZero() {
    assertEquals(
        "ran",
        world.get(
            mutex.whileHeldAsync(Duration.ZERO, held -> CompletableFuture.completedFuture("ran"))));
  }

  @Test
  void shouldReleaseAPermitWhenTheStageFails() {
    var semaphore = alice.locks.semaphore("a", 1);
    var result = semaphore.whileHeldAsync(LONG, held -> work);
    world.settle();
    assertEquals(1, world.get(semaphore.statusAsync()).holders().size());

    work.completeExceptionally(new IllegalStateException("broken"));

    assertInstanceOf(IllegalStateException.class, failure(result));
    assertEquals(0, world.get(semaphore.statusAsync()).holders().size());
  }

  private boolean isFree() {
    return world.get(bob.locks.namesAsync()).isEmpty();
  }

  private Throwable failure(CompletableFuture<?> result) {
    return assertThrows(CompletionException.class, () -> world.get(result)).getCause();
  }
}
