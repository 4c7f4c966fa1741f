package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.internal.hold.CallerTransactions;
import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.ReleasedLocks;
import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Releases within a transaction that never ends. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DeferredReleaseTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ReleasedLocks released = new ReleasedLocks();
  private final Locks locks =
      Locks.on(InMemoryStore.open(new CallingThreads()), LocksOptions.on(new Timers()));

  /** Runs only the timers of the limit, and those at once. */
  private static final class Timers extends ForwardingScheduler {
    Timers() {
      super(new CallingThreads());
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      if (delay.compareTo(LIMIT.minusSeconds(5)) > 0 && delay.compareTo(LIMIT) <= 0) {
        var _ = CompletableFuture.runAsync(task);
      }
      return () -> {};
    }
  }

  @BeforeEach
  void begin() {
    DeferredRelease.install(
        new CallerTransactions() {
          @Override
          public ReleasedLocks released() {
            return released;
          }

          @Override
          public void keep(DeferredRelease release) {
            release.addKeeper(this, released);
          }
        });
  }

  @AfterEach
  void forgetTransaction() {
    DeferredRelease.install(new CallerTransactions() {});
  }

  @Test
  void shouldLimitTheWaitOfAThreadWhoseTransactionKeepsAnotherLock() {
    assertTrue(locks.mutex("busy").tryAcquireAsync().join().isPresent());
    locks.mutex("kept").tryAcquireAsync().join().orElseThrow().close();
    var timeout = assertThrows(LockTimeoutException.class, locks.mutex("busy").asLock()::lock);
    assertEquals(LIMIT, timeout.timeout());
  }

  @ParameterizedTest(name = "by a downgrade: {0}")
  @ValueSource(booleans = {true, false})
  void shouldGiveAKeptWriteLockBackOnlyAfterItsReaderHasEnded(boolean downgrades) {
    ReadWriteLock lock = locks.readWriteLock("kept");
    Hold first = lock.writeLock().tryAcquireAsync().join().orElseThrow();
    Hold reader;
    if (downgrades) {
      reader = lock.downgradeAsync(first).join();
    } else {
      first.close();
      reader = lock.readLock().tryAcquireAsync().join().orElseThrow();
    }
    CompletableFuture<Hold> writer = lock.writeLock().acquireAsync(Duration.ofHours(1));
    assertFalse(writer.isDone());
    reader.close();
    assertEquals(first.token(), writer.join().token());
  }

  @Test
  void shouldGiveAKeptWriteLockBackAfterAReaderFailedToStart() {
    ReadWriteLock lock = locks.readWriteLock("kept");
    Hold first = lock.writeLock().tryAcquireAsync().join().orElseThrow();
    first.close();
    assertThrows(NullPointerException.class, () -> lock.readLock().acquireAsync(null));
    assertEquals(first.token(), lock.writeLock().tryAcquireAsync().join().orElseThrow().token());
  }

  @Test
  void shouldGiveAKeptWriteLockBackAfterItsReaderWasCancelled() {
    ReadWriteLock lock = locks.readWriteLock("kept");
    Hold first = lock.writeLock().tryAcquireAsync().join().orElseThrow();
    first.close();
    CompletableFuture<Hold> reader = lock.readLock().acquireAsync(Duration.ofHours(1));
    if (!reader.cancel(false)) {
      reader.join().close();
    }
    assertEquals(first.token(), lock.writeLock().acquireAsync(Duration.ofHours(1)).join().token());
  }

  @Test
  void shouldApplyAMaximumHoldTimeOnlyWhileTheHolderWorks() {
    Mutex limited = locks.mutex("kept").atMost(Duration.ofHours(1));
    var hold = (HeldLock) limited.tryAcquireAsync().join().orElseThrow();
    hold.close();
    assertTrue(hold.held());
    assertNull(hold.maximum());
    assertEquals(hold.token(), limited.tryAcquireAsync().join().orElseThrow().token());
    assertEquals(Duration.ofHours(1), hold.maximum());
  }
}
