package io.holdfast.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Locks;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the ShedLock provider contract with two processes that share a store. */
class HoldfastLockProviderTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration NONE = Duration.ZERO;

  /** The delay between a deadline and its effect in the store. */
  private static final Duration SOON = Duration.ofMillis(300);

  private final Fleet fleet = new Fleet();
  private final Fleet.Instance alice = fleet.instance();
  private final Fleet.Instance leased = fleet.takenOver();
  private final Fleet.Instance bob = fleet.instance();

  private static SimpleLock begun(Fleet.Instance instance, Duration atMost, Duration atLeast) {
    return instance.begin(atMost, atLeast).orElseThrow();
  }

  @Test
  void shouldBlockOtherTasksUntilTheLockIsUnlocked() {
    var lock = begun(alice, HOUR, NONE);

    assertFalse(bob.mayBegin());
    assertFalse(alice.mayBegin(), "not even in the same process");
    lock.unlock();

    assertTrue(bob.mayBegin());
  }

  /** As at a shutdown, when tasks are interrupted and then unlock. */
  @Test
  void shouldUnlockOnAnInterruptedThread() {
    // Reported for another library: interrupted threads cannot unlock at shutdown.
    // https://github.com/lukas-krecan/ShedLock/issues/1932
    var lock = begun(alice, HOUR, NONE);

    Thread.currentThread().interrupt();
    lock.unlock();

    assertTrue(Thread.interrupted(), "the flag stays");
    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldKeepALongTasksLockBeyondTheLease() {
    // Reported for another library: no maximum time suits both long runs and crashes.
    // https://github.com/lukas-krecan/ShedLock/issues/1242
    begun(alice, HOUR, NONE);

    fleet.time.advance(HOUR.minus(SOON));

    assertFalse(bob.mayBegin());
  }

  @Test
  void shouldKeepLocksWithDifferentNamesIndependent() {
    begun(alice, HOUR, NONE);

    assertTrue(bob.begin(Fleet.asked("report", HOUR, MINUTE)).isPresent());
  }

  @Test
  void shouldExpireAtTheMaximumLockDurationAndIgnoreALateUnlock() {
    var late = begun(alice, MINUTE, NONE);
    fleet.time.advance(MINUTE.minus(SOON));
    assertFalse(bob.mayBegin());
    fleet.time.advance(SOON);

    var next = begun(bob, HOUR, NONE);
    late.unlock();

    assertFalse(alice.mayBegin(), "the next one still has it");
    next.unlock();
    assertTrue(alice.mayBegin());
  }

  /** The hold is in doubt at that moment, and the next renewal confirms it. */
  @Test
  void shouldEnforceTheMaximumLockDurationDespiteAWallClockJump() {
    begun(alice, MINUTE, NONE);
    fleet.time.advance(MINUTE.minusMillis(1));

    alice.life.wallError(HOUR);
    fleet.time.advance(MINUTE);

    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldIgnoreTheUnlockOfAPausedProcessThatLostItsLock() {
    var late = begun(leased, HOUR, NONE);
    leased.life.pause();
    fleet.time.advance(Fleet.LEASE_TTL.plus(SOON));
    begun(bob, HOUR, NONE);

    leased.life.resume();
    late.unlock();
    fleet.time.advance(SOON);

    assertFalse(fleet.instance().mayBegin());
  }

  @Test
  void shouldFreeTheLockOfADeadProcessWithItsLeaseIfAsked() {
    begun(leased, HOUR, NONE);
    leased.life.kill();

    fleet.time.advance(Fleet.LEASE_TTL.plus(SOON));

    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldReleaseImmediatelyWhenTheProviderCloses() {
    // Reported for another library: locks remain after shutdown.
    // https://github.com/lukas-krecan/ShedLock/issues/2047
    var lock = alice.provider.lock(Fleet.asked(Fleet.LOCK, HOUR, NONE)).orElseThrow();

    alice.provider.close();

    assertTrue(bob.mayBegin());
    lock.unlock();
  }

  @Test
  void shouldEndADrainWhoseTimerNeverFires() throws Exception {
    var provider = HoldfastLockProvider.on(fleet.store, alice.options.closeTimeout(NONE));
    var lock = provider.lock(Fleet.asked(Fleet.LOCK, HOUR, NONE)).orElseThrow();

    assertFalse(provider.drain(Duration.ofMillis(10)).isComplete());
    assertFalse(bob.mayBegin());
    lock.unlock();
  }

  @Test
  void shouldRenewTheLockOfALongTaskDuringADrain() throws Exception {
    var lock = begun(alice, HOUR, NONE);
    var drained = new FutureTask<>(() -> alice.provider.drain(HOUR));
    var drainer = new Thread(drained);
    drainer.start();
    Eventually.until(
        MINUTE, "the drain waits", () -> drainer.getState() == Thread.State.TIMED_WAITING);

    fleet.time.advance(MINUTE);
    assertFalse(bob.mayBegin());
    lock.unlock();

    assertTrue(drained.get().isComplete());
    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldHonorTheMinimumLockDurationAfterAnEarlyUnlock() {
    begun(alice, HOUR, MINUTE).unlock();

    fleet.time.advance(MINUTE.minusMillis(1));
    assertFalse(bob.mayBegin());
    assertFalse(alice.mayBegin());
    fleet.time.advance(SOON);

    assertTrue(bob.mayBegin());
  }

  /** Nobody has unlocked it, and the lease ends long before. */
  @Test
  void shouldHonorTheMinimumLockDurationAfterTheProcessDies() {
    begun(leased, HOUR, MINUTE);
    leased.life.kill();

    fleet.time.advance(MINUTE.minusMillis(1));
    assertFalse(bob.mayBegin());
    fleet.time.advance(SOON);

    assertTrue(bob.mayBegin());
  }

  @Test
  @Tag("extended")
  void shouldHonorTheMinimumLockDurationAfterTheProviderCloses() {
    begun(leased, HOUR, MINUTE);
    leased.provider.close();

    fleet.time.advance(MINUTE.minusMillis(1));
    assertFalse(bob.mayBegin());
    fleet.time.advance(SOON);

    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldNotDependOnWallClocks() {
    // Reported for another library: clock skew runs a task twice.
    // https://github.com/lukas-krecan/ShedLock/issues/639
    alice.life.wallError(Duration.ofDays(2));
    bob.life.wallError(Duration.ofDays(-2));
    begun(alice, HOUR, MINUTE).unlock();

    assertFalse(bob.mayBegin());
    fleet.time.advance(MINUTE.plus(SOON));
    begun(bob, HOUR, NONE);

    assertFalse(alice.mayBegin());
  }

  @Test
  void shouldRestartTheMinimumAndMaximumHoldTimesOnExtend() {
    var first = begun(alice, MINUTE, NONE);
    fleet.time.advance(MINUTE.dividedBy(2));

    var extended = first.extend(HOUR, MINUTE).orElseThrow();

    fleet.time.advance(HOUR.minus(SOON));
    assertFalse(bob.mayBegin());
    extended.extend(HOUR, MINUTE).orElseThrow().unlock();
    assertFalse(bob.mayBegin(), "its new shortest time has not passed");
    fleet.time.advance(MINUTE.plus(SOON));
    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldAllowAnExtensionToShortenTheLock() {
    assertTrue(begun(alice, HOUR, MINUTE).extend(Duration.ofSeconds(5), NONE).isPresent());

    fleet.time.advance(Duration.ofSeconds(5).plus(SOON));

    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldNotExtendALockThatWasLost() {
    var timeUp = begun(leased, MINUTE, NONE);
    fleet.time.advance(MINUTE);
    assertTrue(timeUp.extend(HOUR, MINUTE).isEmpty());
    timeUp.unlock();

    var silent = begun(leased, HOUR, NONE);
    leased.life.pause();
    fleet.time.advance(Fleet.LEASE_TTL.plus(SOON));
    assertTrue(silent.extend(HOUR, MINUTE).isEmpty());

    assertTrue(bob.mayBegin(), "neither left a trace");
  }

  @Test
  void shouldRejectReuseOfAnUnlockedOrExtendedLock() {
    var lock = begun(alice, HOUR, NONE);
    var extended = lock.extend(HOUR, NONE).orElseThrow();

    assertThrows(IllegalStateException.class, lock::unlock);
    assertFalse(bob.mayBegin());
    extended.unlock();

    var refusal = assertThrows(IllegalStateException.class, extended::unlock);
    assertEquals("lock 'report 1.5*' has already been unlocked or extended", refusal.getMessage());
    assertThrows(IllegalStateException.class, () -> extended.extend(HOUR, NONE));
  }

  @Test
  void shouldNotStartATaskWhileAMutexOfTheSameNameIsHeld() throws InterruptedException {
    try (var locks = Locks.on(fleet.store, bob.options)) {
      var held = locks.mutex(Fleet.LOCK).tryAcquire().orElseThrow();
      assertFalse(alice.mayBegin());
      held.close();

      assertTrue(alice.mayBegin());
    }
  }

  @Test
  void shouldRefuseAnExtensionWhoseMinimumExceedsItsMaximum() {
    var lock = begun(alice, HOUR, NONE);
    assertThrows(IllegalArgumentException.class, () -> lock.extend(SOON, HOUR));
    lock.unlock();
    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldKeepTheLockOfADeadProcessUntilTheMaximumLockDuration() {
    begun(alice, HOUR, NONE);
    alice.life.kill();

    fleet.time.advance(HOUR.minus(SOON));
    assertFalse(bob.mayBegin());
    assertFalse(leased.mayBegin());
    fleet.time.advance(SOON.plus(SOON));

    assertTrue(bob.mayBegin());
  }

  @Test
  void shouldExtendAndUnlockAfterTheLeaseWasLost() {
    var lock = begun(alice, MINUTE, NONE);
    alice.life.pause();
    fleet.time.advance(Fleet.LEASE_TTL.plus(SOON));
    alice.life.resume();

    var extended = lock.extend(HOUR, NONE).orElseThrow();
    fleet.time.advance(MINUTE);
    assertFalse(bob.mayBegin());
    extended.unlock();

    assertTrue(bob.mayBegin());
  }
}
