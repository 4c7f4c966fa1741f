package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the reentrant {@code Lock} view, on a store that answers on the calling thread. */
@SuppressWarnings("LockNotBeforeTry") // the unlock is under test
class ThreadOwnedLockTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final CallingThreads threads = new CallingThreads();
  private final KeyValueStore store = InMemoryStore.open(threads);
  private final Locks locks = client(1);
  private final Locks others = client(2);
  private final ThreadOwnedLock lock = locks.mutex("a").asLock();

  private Locks client(long seed) {
    return Locks.on(store, LocksOptions.on(threads).random(new SplittableRandom(seed)));
  }

  private boolean isFree() throws InterruptedException {
    var taken = others.mutex("a").tryAcquire();
    taken.ifPresent(MutexHandle::close);
    return taken.isPresent();
  }

  private static <T> T onAnotherThread(Callable<T> task) throws Exception {
    var later = new FutureTask<>(task);
    new Thread(later, "another").start();
    return later.get(LONG.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void shouldBeFreeOnlyAfterAsManyUnlocksAsLocks() throws InterruptedException {
    lock.lock();
    assertTrue(locks.mutex("a").asLock().tryLock(), "another view of the same lock");
    lock.lockInterruptibly();

    lock.unlock();
    lock.unlock();
    assertFalse(isFree());
    assertTrue(lock.isHeldByCurrentThread());
    lock.unlock();

    assertTrue(isFree());
    assertFalse(lock.isHeldByCurrentThread());
  }

  @Test
  void shouldReportItsHoldCountAndWhetherAnyoneHoldsIt() throws Exception {
    var theirs = others.mutex("a").asLock();
    assertFalse(theirs.isLocked());
    assertThrows(LockOwnershipException.class, lock::currentHold);

    lock.lock();
    lock.lock();

    assertEquals(2, lock.getHoldCount());
    assertEquals(0, onAnotherThread(lock::getHoldCount));
    assertTrue(theirs.isLocked());
    Hold hold = lock.currentHold();
    lock.unlock();
    assertTrue(hold.held());
    lock.unlock();
    assertFalse(hold.held());
  }

  @Test
  void shouldBeOwnedByOneThreadAtATime() throws Exception {
    lock.lock();

    assertFalse(onAnotherThread(() -> lock.tryLock()));
    var refusal =
        assertThrows(
            ExecutionException.class,
            () ->
                onAnotherThread(() -> {
                  lock.unlock();
                  return "unlocked";
                }));

    assertTrue(refusal.getCause() instanceof LockOwnershipException, refusal.toString());
    assertTrue(
        String.valueOf(refusal.getMessage())
            .contains("lock 'a' is not locked by thread 'another'"));
    assertFalse(isFree());
    lock.unlock();
    assertThrows(LockOwnershipException.class, lock::unlock);
  }

  /** Only this view belongs to threads; a handle belongs to whoever has it. */
  @Test
  void shouldReleaseAHandleFromAnyThread() throws Exception {
    // Reported for another library: only the locking thread can unlock.
    // https://github.com/Netflix/curator/issues/117
    var held = locks.mutex("a").acquire(LONG);

    assertEquals(ReleaseOutcome.RELEASED, onAnotherThread(held::release));

    assertTrue(isFree());
  }

  @Test
  void shouldReturnTheTokenOnlyToTheOwningThread() throws InterruptedException {
    assertThrows(LockOwnershipException.class, lock::currentToken);

    lock.lock();

    assertEquals(others.status("a").holder().orElseThrow().token(), lock.currentToken());
    lock.unlock();
  }

  @Test
  void shouldReportTheLossReasonOnUnlock() {
    // Reported for another library: after a pause, unlock reports "not locked by current thread".
    // https://github.com/redisson/redisson/issues/2665
    lock.lock();
    lock.lock();
    locks.close();

    assertThrows(LockLostException.class, lock::lock);
    for (int depth = 2; depth > 0; depth--) {
      var lost = assertThrows(LockOwnershipException.class, lock::unlock);
      assertEquals(Optional.of(new LossReason.Closed()), lost.lossReason());
      assertTrue(
          String.valueOf(lost.getMessage()).contains("was lost before it was unlocked"),
          lost::getMessage);
    }
    var never = assertThrows(LockOwnershipException.class, lock::unlock);
    assertEquals(Optional.empty(), never.lossReason(), "as often as it was locked");
  }

  @Test
  void shouldPreserveALockAcquiredInsideACallbackAfterTheCallbackReturns()
      throws InterruptedException {
    locks
        .mutex("a")
        .whileHeld(
            LONG,
            held -> {
              held.close();
              lock.lock();
              return "locked";
            });

    assertTrue(lock.isHeldByCurrentThread());
    lock.unlock();

    assertTrue(isFree());
  }

  @Test
  void shouldReportAnUnnoticedEvictionOnUnlock() throws InterruptedException {
    lock.lock();
    var holder = others.status("a").holder().orElseThrow();
    assertTrue(others.evictAsync("a", holder).join());

    var lost = assertThrows(LockOwnershipException.class, lock::unlock);

    assertEquals(Optional.of(new LossReason.Forced()), lost.lossReason());
  }

  @Test
  void shouldKeepWaitingWhenInterruptedAndRestoreTheInterruptFlag() throws Exception {
    // Reported for another library: an interrupt is swallowed.
    // https://github.com/spring-projects/spring-integration/issues/11409
    var held = others.mutex("a").acquire(LONG);
    var waiter =
        new FutureTask<>(() -> {
          lock.lock();
          boolean interrupted = Thread.interrupted();
          lock.unlock();
          return interrupted;
        });
    var thread = new Thread(waiter, "waiter");
    thread.start();
    Eventually.until(LONG, "a waiter", () -> others.statusAsync("a").join().waiters().size() == 1);

    thread.interrupt();
    Eventually.until(LONG, "the interrupt to be consumed", () -> !thread.isInterrupted());
    assertFalse(waiter.isDone());
    held.close();

    assertTrue(waiter.get(LONG.toSeconds(), TimeUnit.SECONDS), "interrupted after the wait");
  }

  @Test
  void shouldThrowFromLockInterruptiblyAndTimedTryLockWhenInterrupted() {
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, lock::lockInterruptibly);

    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> lock.tryLock(1, TimeUnit.SECONDS));

    assertFalse(lock.isHeldByCurrentThread());
  }

  @Test
  void shouldNotSupportNewCondition() {
    assertThrows(UnsupportedOperationException.class, lock::newCondition);
  }
}
