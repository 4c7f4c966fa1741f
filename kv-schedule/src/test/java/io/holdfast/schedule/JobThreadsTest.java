package io.holdfast.schedule;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.HoldState;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import io.holdfast.schedule.internal.model.RunAuthority;
import io.holdfast.schedule.internal.model.RunningWork;
import io.holdfast.schedule.internal.runner.ThreadWork;
import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Work on real threads. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class JobThreadsTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  private static final Run RUN =
      new Run(
          1,
          Cause.TICK,
          Instant.EPOCH,
          Instant.EPOCH,
          null,
          Outcome.BEGUN,
          0,
          new FencingToken(1, 1),
          "a",
          "");

  /** A job is known once this process leads. */
  private static void triggerOnceKnown(Jobs jobs) throws Exception {
    Eventually.once(
        SOON,
        NotFoundException.class,
        () -> {
          jobs.trigger("wait");
          return true;
        });
  }

  @Test
  void shouldInterruptABlockedJobOnClose() throws Exception {
    var begun = new CountDownLatch(1);
    var interrupted = new CompletableFuture<Run>();
    try (var store = InMemoryStore.open()) {
      var jobs = Jobs.on(store);
      jobs.start(
          Job.every(
              "wait",
              Duration.ofDays(1),
              run -> {
                begun.countDown();
                try {
                  new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                  interrupted.complete(run);
                }
              }));
      triggerOnceKnown(jobs);
      begun.await();

      jobs.close();

      assertEquals(Cause.TRIGGER, Eventually.within(SOON, interrupted).cause());
    }
  }

  @Test
  void shouldWaitForARunWhenDrainingWithoutATimeout() throws Exception {
    var begun = new CountDownLatch(1);
    var mayEnd = new CountDownLatch(1);
    try (var store = InMemoryStore.open();
        var jobs = Jobs.on(store)) {
      jobs.start(
          Job.every(
              "wait",
              Duration.ofDays(1),
              run -> {
                begun.countDown();
                mayEnd.await();
              }));
      triggerOnceKnown(jobs);
      begun.await();

      var drained = jobs.drainAsync(ChronoUnit.FOREVER.getDuration());
      assertFalse(drained.isDone());
      mayEnd.countDown();

      assertTrue(Eventually.within(SOON, drained));
    }
  }

  /** The work advances time by itself, so nobody waits. */
  @Test
  void shouldLogTheNameAndStackOfAJobThatIgnoresInterruption() {
    var time = new VirtualScheduler(1);
    var stubborn = new AtomicReference<RunningWork>();
    var job =
        Job.every(
            "report",
            Duration.ofDays(1),
            run -> {
              requireNonNull(stubborn.get()).interrupt();
              time.advance(Duration.ofSeconds(10));
            });

    try (var log = new LogText()) {
      var held = new RunAuthority.Basis(() -> true, HoldState.Held::new);
      stubborn.set(
          job.spec()
              .starter()
              .start(
                  time, RUN, new RunAuthority("job", RUN.token(), held, UnaryOperator.identity())));
      time.run();

      assertEquals(1, log.lines("Job 'report' is still running"), log.all());
      assertEquals(1, log.lines("JobThreadsTest.shouldLogTheName"), "where it is: " + log.all());
    }
  }

  @Test
  void shouldClearTheInterruptFlagOfTheThreadAfterARun() {
    var work =
        ThreadWork.start(
            "wait", run -> Thread.currentThread().interrupt(), new CallingThreads(), RUN);

    assertTrue(work.ended().toCompletableFuture().isDone());
    assertFalse(Thread.interrupted(), "what comes next on this thread would fail");
  }

  @Test
  void shouldCompleteExceptionallyWhenTheJobThrowsAnError() {
    var error = new AssertionError("an error, not an exception");
    var work =
        ThreadWork.start(
            "wait",
            run -> {
              throw error;
            },
            new CallingThreads(),
            RUN);

    var ended = work.ended().toCompletableFuture();
    assertTrue(ended.isCompletedExceptionally());
    assertEquals(error, ended.handle((done, thrown) -> causeOf(thrown)).join());
  }

  private static Throwable causeOf(Throwable thrown) {
    return thrown instanceof CompletionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
  }
}
