package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.simulation.support.LogText;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A thread acquires a multi-lock and waits for one of its mutexes, and another releases it. */
@Timeout(60)
class MultiLockHandOffTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String WARNING = "Thread 'dispatcher' waits for lock 'a'";

  private final WarningTimers timers = new WarningTimers();
  private final Locks locks =
      Locks.on(InMemoryStore.open(new CallingThreads()), LocksOptions.on(timers));
  private final Mutex mutex = locks.mutex("a");

  /** Runs no timer by itself, and keeps those with the delay of the warning. */
  private static final class WarningTimers extends ForwardingScheduler {
    final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();

    WarningTimers() {
      super(new CallingThreads());
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      if (delay.equals(Duration.ofSeconds(5))) {
        pending.add(task);
      }
      return () -> pending.remove(task);
    }
  }

  @Test
  void shouldGrantAMutexAfterAnotherThreadReleasesTheCallersMultiLock() throws Exception {
    assertTrue(handOff(() -> mutex.acquire(LONG).held(), () -> {}));
  }

  @Test
  void shouldGrantAMultiLockAfterAnotherThreadReleasesAnOverlappingOne() throws Exception {
    assertTrue(handOff(() -> locks.multiLock("a", "c").acquire(LONG).held(), () -> {}));
  }

  @Test
  void shouldNotWarnWhenAThreadWaitsBrieflyForAMutexInItsOwnMultiLock() throws Exception {
    try (var log = new LogText()) {
      assertTrue(handOff(() -> mutex.asLock().tryLock(30, TimeUnit.SECONDS), () -> {}));
      timers.pending.forEach(Runnable::run);
      assertEquals(0, log.lines(WARNING));
    }
  }

  @Test
  void shouldWarnWhenAThreadWaitsLongForAMutexInItsOwnMultiLock() throws Exception {
    try (var log = new LogText()) {
      assertTrue(handOff(this::lockAndUnlock, () -> timers.pending.forEach(Runnable::run)));
      assertEquals(1, log.lines(WARNING));
    }
  }

  private boolean lockAndUnlock() {
    ThreadOwnedLock lock = mutex.asLock();
    lock.lock();
    try {
      return lock.isHeldByCurrentThread();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the result of {@code wait}, which runs on the thread that acquired the multi-lock. */
  private boolean handOff(Callable<Boolean> wait, Runnable beforeRelease) throws Exception {
    var handed = new CompletableFuture<MultiHold>();
    var result =
        new FutureTask<>(() -> {
          handed.complete(locks.multiLock("a", "b").acquire(LONG));
          return wait.call();
        });
    var dispatcher = new Thread(result, "dispatcher");
    dispatcher.setDaemon(true);
    dispatcher.start();
    MultiHold both = handed.get();
    // The store answers on the calling thread, so the dispatcher parks only once it has queued.
    while (!result.isDone() && dispatcher.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
    beforeRelease.run();
    both.close();
    return result.get();
  }
}
