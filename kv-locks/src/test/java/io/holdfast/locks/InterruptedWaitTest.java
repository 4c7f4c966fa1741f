package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests interrupting a real thread while it waits for a lock. */
class InterruptedWaitTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration TTL = Duration.ofSeconds(10);

  private final SteppingClock clock = new SteppingClock();
  private final Scheduler threads = new CallersThread(clock);
  private final KeyValueStore store = InMemoryStore.open(threads);
  private final Link link = new Link(store, threads);
  private final Locks locks = client(link.store(), 1);
  private final Locks others = client(store, 2);

  private record CallersThread(SteppingClock clock) implements Scheduler {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      return () -> {};
    }
  }

  private Locks client(KeyValueStore itsStore, long seed) {
    return Locks.on(
        itsStore, LocksOptions.on(threads).leaseTtl(TTL).random(new SplittableRandom(seed)));
  }

  /** Every call that can wait. Other clients hold all locks named "a". */
  enum Wait {
    MUTEX(locks -> locks.mutex("a").acquire(LONG)),
    MUTEX_TRY(locks -> locks.mutex("a").tryAcquire(LONG)),
    GUARDED_SECTION(locks -> locks.mutex("a").whileHeld(LONG, held -> "entered")),
    LOCK_VIEW(locks -> locks.mutex("a").asLock().tryLock(LONG.toSeconds(), TimeUnit.SECONDS)),
    MULTI_LOCK(locks -> locks.multiLock("0", "a").acquire(LONG)),
    READ_LOCK(locks -> locks.readWriteLock("a").readLock().acquire(LONG)),
    WRITE_LOCK(locks -> locks.readWriteLock("a").writeLock().acquire(LONG)),
    SEMAPHORE(locks -> locks.semaphore("a", 1).acquire(LONG)),
    LATCH(locks -> locks.latch("a", 1).await(LONG)),
    BARRIER(locks -> locks.cyclicBarrier("a", 2).await(LONG));

    @SuppressWarnings("ImmutableEnumChecker") // its functions capture nothing
    private final Call call;

    Wait(Call call) {
      this.call = call;
    }
  }

  private interface Call {
    Object on(Locks locks) throws Exception;
  }

  @ParameterizedTest
  @EnumSource
  void shouldLeaveNoKeysAfterAnInterruptedWait(Wait wait) throws Exception {
    // Reported for another library: an interrupted acquire blocks all other waiters.
    // https://github.com/apache/curator/issues/600
    // https://github.com/redisson/redisson/issues/2714
    others.mutex("a").acquire(LONG);
    others.readWriteLock("a").writeLock().acquire(LONG);
    others.semaphore("a", 1).acquire(LONG);
    var before = standing();

    interruptWhileItWaits(wait.call);

    Eventually.until(LONG, "the same keys as before", () -> standing().equals(before));
  }

  /** Returns the stored keys of all holders and waiters. */
  private List<String> standing() throws InterruptedException {
    return store.bucket("locks").keys().items().stream()
        .filter(key -> !key.startsWith("lease."))
        .toList();
  }

  @Test
  void shouldKeepTheLockWhenAWaitForLeaseRenewalIsInterrupted() throws Exception {
    var held = locks.mutex("a").acquire(LONG);
    clock.step(TTL.dividedBy(2).toNanos());
    link.cut();

    interruptWhileItWaits(_ -> {
      held.ensureHeldFor(TTL.multipliedBy(44).dividedBy(100));
      return "ensured";
    });

    assertTrue(held.held());
    link.heal();
    assertEquals(ReleaseOutcome.RELEASED, held.release());
  }

  private void interruptWhileItWaits(Call call) throws Exception {
    var outcome = new FutureTask<>(() -> call.on(locks));
    var thread = new Thread(outcome, "waiter");
    thread.start();
    Eventually.until(
        LONG,
        "a thread that waits",
        () ->
            thread.getState() == Thread.State.WAITING
                || thread.getState() == Thread.State.TIMED_WAITING);

    thread.interrupt();

    var failure =
        assertThrows(
            ExecutionException.class, () -> outcome.get(LONG.toSeconds(), TimeUnit.SECONDS));
    assertInstanceOf(InterruptedException.class, failure.getCause());
  }
}
