package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.store.InMemoryStore;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a thread that has lost a lock that it took through a {@code Lock} view. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // Several tests are about a missing unlock.
class LostViewTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final InlineTime time = new InlineTime();
  private final Locks locks = Locks.on(InMemoryStore.open(time), LocksOptions.on(time));

  enum View {
    MUTEX,
    READ,
    WRITE
  }

  private ThreadOwnedLock lock(View view, String name) {
    return switch (view) {
      case MUTEX -> locks.mutex(name).atMost(LIMIT).asLock();
      case READ -> locks.readWriteLock(name).atMost(LIMIT).asLock().readLock();
      case WRITE -> locks.readWriteLock(name).atMost(LIMIT).asLock().writeLock();
    };
  }

  private void overrun() {
    time.advance(LIMIT.plusSeconds(2));
  }

  @ParameterizedTest
  @EnumSource
  void shouldAllowRelockingWhenALostLockWasNeverUnlocked(View view) throws InterruptedException {
    var lock = lock(view, "a");
    for (int call = 0; call < 3; call++) {
      assertTrue(lock.tryLock(2, TimeUnit.SECONDS));
      if (call == 0) {
        overrun();
      }
      assertEquals(call > 0, lock.isHeldByCurrentThread());
      if (lock.isHeldByCurrentThread()) {
        lock.unlock();
      }
    }
    assertFalse(lock.isLocked());
  }

  @ParameterizedTest
  @EnumSource
  void shouldThrowOnUnlockEvenIfTheHoldCountAlreadyRevealedTheLoss(View view) {
    var lock = lock(view, "a");
    lock.lock();
    var token = lock.currentToken();
    overrun();

    assertEquals(0, lock.getHoldCount());

    assertEquals(token, lock.currentToken());
    var lost = assertThrows(LockOwnershipException.class, lock::unlock);
    assertInstanceOf(LossReason.TimeUp.class, lost.lossReason().orElseThrow());
  }

  @ParameterizedTest
  @EnumSource
  void shouldRefuseReentryIntoALostLock(View view) {
    var lock = lock(view, "a");
    lock.lock();
    overrun();

    assertThrows(LockLostException.class, lock::lock);

    assertThrows(LockOwnershipException.class, lock::unlock);
    assertTrue(lock.tryLock());
    lock.unlock();
  }

  @ParameterizedTest
  @EnumSource
  void shouldRefuseEveryReentryUntilTheThreadUnlocks(View view) {
    var lock = lock(view, "a");
    lock.lock();
    var token = lock.currentToken();
    overrun();

    for (int item = 0; item < 3; item++) {
      var refused = assertThrows(LockLostException.class, lock::lock);
      assertTrue(refused.getMessage().contains("until it has called unlock()"));
      assertThrows(LockLostException.class, lock::tryLock);
      assertEquals(token, lock.currentToken());
    }

    var lost = assertThrows(LockOwnershipException.class, lock::unlock);
    assertInstanceOf(LossReason.TimeUp.class, lost.lossReason().orElseThrow());
    assertTrue(lock.tryLock());
    lock.unlock();
  }

  @Test
  void shouldRefuseEveryDowngradeOfALostWriteLock() {
    var read = lock(View.READ, "a");
    lock(View.WRITE, "a").lock();
    overrun();

    assertThrows(LockLostException.class, read::lock);
    assertThrows(LockLostException.class, read::lock);
  }

  @ParameterizedTest
  @EnumSource
  void shouldAllowRelockingAfterIsLockedHasRevealedTheLoss(View view) {
    var lock = lock(view, "a");
    lock.lock();
    overrun();

    assertFalse(lock.isLocked());

    assertTrue(lock.tryLock());
    lock.unlock();
  }

  @Test
  void shouldFailTheOuterUnlockAfterNestedCodeReacquiresALostLock() {
    var lock = lock(View.MUTEX, "a");
    lock.lock();
    overrun();

    assertFalse(lock.isHeldByCurrentThread());
    lock.lock();
    assertEquals(1, lock.getHoldCount());
    lock.unlock();

    assertThrows(LockOwnershipException.class, lock::unlock);
  }

  @Test
  void shouldNotReportALossAfterAWallClockJump() {
    var lock = locks.mutex("a").asLock();
    lock.lock();

    time.stepWallClock(Duration.ofMinutes(1));

    assertTrue(lock.isHeldByCurrentThread(), "a guard would skip the unlock of a live hold");
    lock.unlock();
    assertFalse(lock.isLocked());
  }

  @Test
  void shouldNotLeakExpiredLocksThatAreNeverUnlocked() throws Exception {
    onAnotherThread(() -> {
      var first = lockAndForget("first");
      for (int i = 0; i < 40; i++) {
        overrun();
        lockAndForget("next-" + i);
      }
      assertCollected(first);
    });
  }

  @Test
  void shouldNotLeakTheLocksOfTerminatedThreads() throws Exception {
    var first = new Reference<?>[1];
    onAnotherThread(() -> first[0] = lockAndForget("first"));
    overrun();
    // The watch for evictions refers to the hold that opened it until its next poll.
    time.advance(LIMIT);
    for (int i = 0; i < 20; i++) {
      String name = "next-" + i;
      onAnotherThread(() -> lockAndForget(name));
    }
    assertCollected(first[0]);
  }

  private Reference<?> lockAndForget(String name) {
    var lock = lock(View.MUTEX, name);
    lock.lock();
    return new WeakReference<>(lock.currentToken());
  }

  private static void assertCollected(Reference<?> token) {
    for (int i = 0; i < 5 && token.get() != null; i++) {
      System.gc();
    }
    assertNull(token.get());
  }

  private static void onAnotherThread(Runnable task) throws Exception {
    var result = new FutureTask<>(task, true);
    var thread = new Thread(result);
    thread.start();
    thread.join();
    result.get();
  }
}
