package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.simulation.support.CallingThreads;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a thread which would wait for its own lock is refused. */
@Timeout(60)
class SelfDeadlockTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final CallingThreads threads = new CallingThreads();
  private final KeyValueStore store = InMemoryStore.open(threads);
  private final Locks locks = client(1);
  private final Mutex mutex = locks.mutex("a");

  private Locks client(long seed) {
    return Locks.on(store, LocksOptions.on(threads).random(new SplittableRandom(seed)));
  }

  @Test
  void shouldRejectAcquiringTheSameLockInsideWhileHeld() throws InterruptedException {
    // Reported for another library: a thread deadlocks on itself through a second lock object.
    // https://github.com/Netflix/curator/issues/75
    mutex.whileHeld(
        LONG,
        held -> {
          var again = locks.mutex("a");
          var refusal = assertThrows(SelfDeadlockException.class, () -> again.acquire(LONG));
          assertEquals(held.token(), refusal.token());
          assertThrows(SelfDeadlockException.class, () -> again.tryAcquire(LONG));
          assertThrows(SelfDeadlockException.class, () -> again.whileHeld(LONG, inner -> "in"));
          assertThrows(SelfDeadlockException.class, () -> again.asLock().lock());
          assertThrows(SelfDeadlockException.class, () -> again.asLock().lockInterruptibly());
          return "done";
        });

    mutex.acquire(LONG).close();
  }

  @Test
  void shouldRejectAcquiringTheSameLockBetweenLockAndUnlock() throws InterruptedException {
    var lock = mutex.asLock();
    lock.lock();
    try {
      assertThrows(SelfDeadlockException.class, () -> mutex.acquire(LONG));
      assertThrows(SelfDeadlockException.class, () -> mutex.whileHeld(LONG, held -> "in"));
    } finally {
      lock.unlock();
    }

    mutex.acquire(LONG).close();
  }

  @Test
  void shouldAllowAcquiresThatCannotSelfDeadlock() throws InterruptedException {
    mutex.whileHeld(
        LONG,
        held -> {
          locks.mutex("b").acquire(LONG).close();
          assertTrue(mutex.tryAcquire().isEmpty(), "does not wait");
          assertFalse(mutex.asLock().tryLock(), "does not wait");
          var later = mutex.acquireAsync(LONG);
          assertFalse(later.isDone());
          held.close();
          later.join().close();
          mutex.acquire(LONG).close();
          return "done";
        });
  }

  @Test
  void shouldAllowReacquiringInsideWhileHeldAfterALoss() throws InterruptedException {
    var others = client(2);
    assertThrows(
        LockLostException.class,
        () ->
            mutex.whileHeld(
                LONG,
                held -> {
                  assertTrue(others.evictAsync("a", others.status("a").holder().get()).join());
                  assertThrows(SelfDeadlockException.class, () -> mutex.acquire(LONG));
                  ((HeldLock) held).onLoss(new LossReason.Forced());
                  assertTrue(Thread.interrupted(), "told by the section");
                  mutex.whileHeld(LONG, again -> assertThrowsInside(again));
                  return "done";
                }));

    mutex.acquire(LONG).close();
  }

  private boolean assertThrowsInside(MutexHandle again) {
    var refusal = assertThrows(SelfDeadlockException.class, () -> mutex.acquire(LONG));
    assertEquals(again.token(), refusal.token());
    return true;
  }

  @Test
  void shouldRejectAWriteLockWhileThisThreadHoldsTheReadLock() throws InterruptedException {
    var lock = locks.readWriteLock("a");
    try (var reading = lock.readLock().acquire(LONG)) {
      var refusal = assertThrows(SelfDeadlockException.class, () -> lock.writeLock().acquire(LONG));
      assertEquals(reading.token(), refusal.token());
      assertEquals(
          "thread '"
              + Thread.currentThread().getName()
              + "' would wait for lock 'a', which it already holds with token "
              + reading.token()
              + ": release the read hold before acquiring the write lock",
          refusal.getMessage());
      assertThrows(SelfDeadlockException.class, () -> lock.writeLock().tryAcquire(LONG));
      assertTrue(lock.writeLock().tryAcquire().isEmpty(), "does not wait");
      lock.readLock().acquire(LONG).close();
      locks.readWriteLock("b").writeLock().acquire(LONG).close();
    }

    lock.writeLock().acquire(LONG).close();
  }

  @Test
  void shouldRejectWaitingWhileThisThreadHoldsTheWriteLock() throws InterruptedException {
    var lock = locks.readWriteLock("a");
    var writing = lock.writeLock().tryAcquire().orElseThrow();
    assertThrows(SelfDeadlockException.class, () -> lock.readLock().acquire(LONG));
    assertThrows(SelfDeadlockException.class, () -> lock.writeLock().acquire(LONG));

    try (var reading = lock.downgrade(writing)) {
      assertTrue(reading.held());
      lock.readLock().acquire(LONG).close();
      assertThrows(SelfDeadlockException.class, () -> lock.writeLock().acquire(LONG));
    }

    lock.writeLock().acquire(LONG).close();
  }

  /** Another thread may release it. */
  @Test
  void shouldWaitForAReadLockThatWasAcquiredAsynchronously() throws InterruptedException {
    var lock = locks.readWriteLock("a");
    var reading = lock.readLock().acquireAsync(LONG).join();
    var releasing = new Thread(reading::close);
    var writing = lock.writeLock().acquireAsync(LONG);
    assertFalse(writing.isDone());

    releasing.start();

    writing.join().close();
    lock.writeLock().acquire(LONG).close();
  }
}
