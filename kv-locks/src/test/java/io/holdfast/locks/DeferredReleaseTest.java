package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
