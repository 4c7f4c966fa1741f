package io.holdfast.kv.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.internal.thread.Mailbox;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ThreadSchedulerTest {
  private static final long PATIENCE_SECONDS = 30;

  private final AtomicInteger offers = new AtomicInteger();

  /** An executor that is full for its first offers. */
  private void fullAtFirst(Runnable task) {
    if (offers.incrementAndGet() <= 3) {
      throw new RejectedExecutionException("full");
    }
    task.run();
  }

  @Test
  void shouldRetryARejectedTimedTask() throws InterruptedException {
    var ran = new CountDownLatch(1);
    try (var scheduler = ThreadScheduler.on("test", this::fullAtFirst)) {
      scheduler.schedule(Duration.ofMillis(1), ran::countDown);

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the task was lost");
      assertEquals(4, offers.get());
    }
  }

  @Test
  void shouldRetryARejectedTask() throws InterruptedException {
    var ran = new CountDownLatch(1);
    try (var scheduler = ThreadScheduler.on("test", this::fullAtFirst)) {
      scheduler.execute(ran::countDown);

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the task was lost");
    }
  }

  /** An executor that finds no thread for its first offers. */
  private void shortAtFirst(Runnable task) {
    if (offers.incrementAndGet() <= 3) {
      throw noThread();
    }
    task.run();
  }

  /** The JVM's own message. */
  private static OutOfMemoryError noThread() {
    return new OutOfMemoryError("unable to create native thread");
  }

  @Test
  void shouldRetryATimedTaskUntilAThreadCanBeStarted() throws InterruptedException {
    var ran = new CountDownLatch(1);
    try (var scheduler = ThreadScheduler.on("test", this::shortAtFirst)) {
      scheduler.schedule(Duration.ofMillis(1), ran::countDown);

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the task was lost");
      assertEquals(4, offers.get());
    }
  }

  @Test
  void shouldResumeAMailboxOnceAThreadCanBeStarted() throws InterruptedException {
    var ran = new CountDownLatch(2);
    try (var scheduler = ThreadScheduler.on("test", this::shortAtFirst)) {
      var mailbox = new Mailbox(scheduler);
      mailbox.execute(ran::countDown);
      mailbox.execute(ran::countDown);

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the mailbox stands still");
    }
  }

  @Test
  void shouldRetryADueTaskWhenTheExecutorThrowsAnError() throws InterruptedException {
    var ran = new CountDownLatch(1);
    Executor failing =
        task -> {
          if (offers.incrementAndGet() <= 3) {
            throw new InternalError("thrown on purpose");
          }
          task.run();
        };
    try (var scheduler = ThreadScheduler.on("test", failing)) {
      scheduler.schedule(Duration.ofMillis(1), ran::countDown);

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the task was lost");
    }
  }

  @Test
  void shouldRepeatATaskWhoseRunsFail() throws InterruptedException {
    var ran = new CountDownLatch(3);
    try (var scheduler = ThreadScheduler.on("test", this::shortAtFirst)) {
      scheduler.repeat(
          Duration.ofMillis(1),
          () -> {
            ran.countDown();
            throw new InternalError("thrown on purpose");
          });

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the task has stopped");
    }
  }

  @Test
  void shouldRunTasksInTheOrderOfTheirDelaysUnlessCancelled() throws InterruptedException {
    var ran = new LinkedBlockingQueue<String>();
    try (var scheduler = ThreadScheduler.on("test", Runnable::run)) {
      scheduler.schedule(Duration.ofHours(1), () -> ran.add("late"));
      // On the timer thread, so that nothing fires meanwhile.
      scheduler.schedule(
          Duration.ZERO,
          () -> {
            scheduler.repeat(Duration.ofNanos(1), () -> ran.add("repeated")).cancel();
            scheduler.schedule(Duration.ZERO, () -> ran.add("cancelled")).cancel();
            scheduler.schedule(Duration.ZERO, () -> ran.add("first"));
            scheduler.schedule(Duration.ofMillis(1), () -> ran.add("second"));
          });

      assertEquals("first", ran.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
      assertEquals("second", ran.poll(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void shouldNotRunATaskThatWasCancelledWhileItWaitedForAThread() throws InterruptedException {
    var queued = new LinkedBlockingQueue<Runnable>();
    var runs = new AtomicInteger();
    try (var scheduler = ThreadScheduler.on("test", queued::add)) {
      Scheduler.Cancellation timer = scheduler.schedule(Duration.ZERO, runs::incrementAndGet);
      Runnable waiting = queued.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);

      timer.cancel();
      waiting.run();

      assertEquals(0, runs.get());
    }
  }

  /** Without memory for a lambda's class, the JVM throws one of these errors. */
  @Test
  void shouldRunATaskOnceWhenTheExecutorQueuedItButFailedToLinkCode() throws InterruptedException {
    assertRunsOnceAfter(new InternalError("thrown on purpose"));
    assertRunsOnceAfter(new BootstrapMethodError("thrown on purpose"));
  }

  private static void assertRunsOnceAfter(Error failure) throws InterruptedException {
    var attempts = new AtomicInteger();
    var queued = new LinkedBlockingQueue<Runnable>();
    var runs = new AtomicInteger();
    Executor failingOnce =
        task -> {
          queued.add(task);
          if (attempts.incrementAndGet() == 1) {
            throw failure;
          }
        };
    try (var scheduler = ThreadScheduler.on("test", failingOnce)) {
      scheduler.execute(runs::incrementAndGet);

      queued.poll(PATIENCE_SECONDS, TimeUnit.SECONDS).run();
      queued.poll(PATIENCE_SECONDS, TimeUnit.SECONDS).run();

      assertEquals(1, runs.get());
    }
  }

  /** A pool with a queue and no thread first queues the task, and then throws. */
  @Test
  void shouldRunATaskOnceWhenThePoolQueuedItButFailedToStartAThread() throws InterruptedException {
    var pool =
        new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), this::threadLater);
    var runs = new AtomicInteger();
    var ran = new CountDownLatch(1);
    try (var scheduler = ThreadScheduler.on("test", pool)) {
      scheduler.execute(() -> {
        runs.incrementAndGet();
        ran.countDown();
      });

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the task was lost");
    } finally {
      pool.shutdown();
    }
    assertTrue(pool.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS));
    assertEquals(1, runs.get());
  }

  private Thread threadLater(Runnable worker) {
    if (offers.incrementAndGet() <= 3) {
      throw noThread();
    }
    return new Thread(worker);
  }

  @Test
  void shouldRejectATaskAfterCloseWhenNoThreadCanBeStarted() {
    var scheduler = ThreadScheduler.on("test", this::shortAtFirst);
    scheduler.close();

    assertThrows(RejectedExecutionException.class, () -> scheduler.execute(Assertions::fail));
  }

  @Test
  void shouldStartItsTimerThreadEagerly() {
    var scheduler = ThreadScheduler.create("not used yet");
    try {
      assertTrue(
          Thread.getAllStackTraces().keySet().stream()
              .anyMatch(thread -> thread.getName().equals("not used yet-timer")),
          "it would need a thread when there may be none");
    } finally {
      scheduler.close();
    }
  }

  @Test
  void shouldAcceptDelaysThatOverflowNanoseconds() throws InterruptedException {
    var ran = new CountDownLatch(1);
    try (var scheduler = ThreadScheduler.create("test")) {
      var never = scheduler.schedule(ChronoUnit.FOREVER.getDuration(), Assertions::fail);
      scheduler.schedule(ChronoUnit.FOREVER.getDuration().negated(), ran::countDown);

      assertTrue(ran.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "what is overdue waits");
      never.cancel();
    }
  }

  @Test
  void shouldRejectTasksAfterClose() {
    var scheduler = ThreadScheduler.create("test");
    scheduler.close();

    assertThrows(RejectedExecutionException.class, () -> scheduler.execute(() -> {}));
  }
}
