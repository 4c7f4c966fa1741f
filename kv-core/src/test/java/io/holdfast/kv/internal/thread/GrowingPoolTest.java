package io.holdfast.kv.internal.thread;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GrowingPoolTest {
  private final Semaphore starts = new Semaphore(0);
  private final List<Runnable> starterThreads = new ArrayList<>();
  private final ThreadStarter starter = new ThreadStarter(starterThreads::add, 0);
  private final AtomicInteger shortages = new AtomicInteger();
  private final CountDownLatch proceed = new CountDownLatch(1);
  private final Callable<Boolean> blocking = () -> proceed.await(60, SECONDS);
  private final GrowingPool pool = new GrowingPool(this::newThread, starts, starter);

  private Thread newThread(Runnable task) {
    if (shortages.getAndDecrement() > 0) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    return DaemonThreads.create("worker", task);
  }

  @AfterEach
  void stop() {
    proceed.countDown();
    pool.shutdownNow();
  }

  private void occupyAWorker() {
    starts.release();
    var _ = pool.submit(blocking);
    assertEquals(1, starts.drainPermits());
  }

  @Test
  void shouldGiveADeferredTaskToTheNextFreeWorker() throws Exception {
    occupyAWorker();
    Future<String> task = pool.submit(() -> "done");

    proceed.countDown();

    assertEquals("done", task.get());
    starterThreads.getFirst().run();
    assertEquals(1, pool.getLargestPoolSize());
  }

  @Test
  void shouldStartAThreadForEachDeferredTaskThatBlocks() throws Exception {
    var running = new CountDownLatch(10);
    for (int i = 0; i < 10; i++) {
      var _ =
          pool.submit(() -> {
            running.countDown();
            return blocking.call();
          });
    }
    assertEquals(0, pool.getPoolSize());

    starterThreads.getFirst().run();

    assertTrue(running.await(20, SECONDS));
  }

  @Test
  void shouldStartAThreadForEachBlockingTaskOfManyCallers() throws Exception {
    var running = new CountDownLatch(200);
    var shared = new GrowingPool(DaemonThreads.named("worker"));
    Callable<Boolean> task =
        () -> {
          running.countDown();
          return blocking.call();
        };
    try {
      for (int caller = 0; caller < 10; caller++) {
        DaemonThreads.create(
                "caller",
                () -> {
                  for (int i = 0; i < 20; i++) {
                    var _ = shared.submit(task);
                  }
                })
            .start();
      }

      assertTrue(running.await(20, SECONDS));
    } finally {
      shared.shutdown();
    }
  }

  @Test
  void shouldEndTheStarterWhenItIsIdle() throws Exception {
    var lingering = new ThreadStarter(starterThreads::add, 10);
    var other = new GrowingPool(DaemonThreads.named("other"), starts, lingering);
    Future<String> task = other.submit(() -> "done");
    Thread thread = DaemonThreads.create("starter", starterThreads.getFirst());

    thread.start();

    assertEquals("done", task.get());
    assertTrue(thread.join(Duration.ofSeconds(20)));
    other.shutdown();
  }

  @Test
  void shouldRunADeferredTaskOnceAThreadCanBeCreated() throws Exception {
    Future<String> task = pool.submit(() -> "done");
    shortages.set(2);

    starterThreads.getFirst().run();

    assertEquals("done", task.get());
  }

  @Test
  void shouldReportAShortageToACallerThatStartsTheThread() {
    starts.release();
    shortages.set(1);

    assertThrows(OutOfMemoryError.class, () -> pool.execute(() -> {}));
    assertEquals(1, starts.availablePermits());
  }

  @Test
  void shouldRunOnlyTheTasksThatWereDeferredBeforeTheShutdown() throws Exception {
    Future<String> task = pool.submit(() -> "done");

    pool.shutdown();

    assertThrows(RejectedExecutionException.class, () -> pool.execute(() -> {}));
    starterThreads.getFirst().run();
    assertEquals("done", task.get());
  }

  @Test
  void shouldRunAndInterruptADeferredTaskAfterAnImmediateShutdown() {
    Future<Boolean> task = pool.submit(blocking);

    assertEquals(List.of(), pool.shutdownNow());

    starterThreads.getFirst().run();
    var failure = assertThrows(ExecutionException.class, task::get);
    assertInstanceOf(InterruptedException.class, failure.getCause());
  }

  @Test
  void shouldServeOtherPoolsWhileOneGetsNoThread() throws Exception {
    shortages.set(Integer.MAX_VALUE);
    Future<String> starved = pool.submit(() -> "done");
    var other = new GrowingPool(DaemonThreads.named("other"), starts, starter);
    other.execute(() -> shortages.set(0));
    other.shutdown();

    starterThreads.getFirst().run();

    assertEquals("done", starved.get());
  }

  @Test
  void shouldTellEachCallerThatTheStarterHasNoThread() throws Exception {
    var threadless = new ThreadStarter(loop -> newThread(loop).start(), 0);
    var other = new GrowingPool(DaemonThreads.named("other"), starts, threadless);
    shortages.set(2);

    assertThrows(OutOfMemoryError.class, () -> other.execute(() -> {}));
    assertThrows(OutOfMemoryError.class, () -> other.execute(() -> {}));

    assertEquals("done", other.submit(() -> "done").get());
    other.shutdown();
  }
}
