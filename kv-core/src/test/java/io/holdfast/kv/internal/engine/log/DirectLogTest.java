package io.holdfast.kv.internal.engine.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.time.ManualScheduler;
import io.holdfast.kv.time.ThreadScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DirectLogTest {
  private final ManualScheduler time = new ManualScheduler();
  private final RecordingState state = new RecordingState();
  private final DirectLog log = DirectLog.open(state, time);

  @Test
  void shouldApplyBeforeSubmitReturnsWhenUncontended() {
    CompletableFuture<Outcome> first = log.submit(command("a"));
    CompletableFuture<Outcome> second = log.submit(command("b"));

    assertEquals(new Outcome.Removed(1), first.join());
    assertEquals(new Outcome.Removed(2), second.join());
    assertEquals(List.of(command("a"), command("b")), state.commands);
    assertEquals(List.of(1L, 2L), state.headers.stream().map(header -> header.index()).toList());
  }

  @Test
  void shouldGiveEachEntryAUniqueWallTime() {
    log.submit(command("a")).join();
    log.submit(command("b")).join();

    long first = state.headers.get(0).wall().epochNanos();
    assertEquals(first + 1, state.headers.get(1).wall().epochNanos(), "the clock stood still");
  }

  @Test
  void shouldApplyCommandsSubmittedFromCallbacksWithoutReentering() {
    var order = new ArrayList<String>();

    log.atOneRevision(
            () -> {
              var _ = log.submit(command("later")).thenAccept(outcome -> order.add("applied"));
              order.add("looked");
              return 0;
            })
        .join();

    assertEquals(List.of("looked", "applied"), order);
  }

  @Test
  void shouldApplyConcurrentCommandsSeriallyInPerThreadOrder() throws InterruptedException {
    int threads = 4;
    int each = 20_000;
    try (var real = ThreadScheduler.create("direct-log-test");
        var busy = DirectLog.open(state, real)) {
      var done = new CountDownLatch(threads);
      for (int t = 0; t < threads; t++) {
        String name = "t" + t;
        real.execute(() -> {
          submitInTurn(busy, name, each);
          done.countDown();
        });
      }
      assertTrue(done.await(60, TimeUnit.SECONDS), "submitting threads are stuck");
    }

    for (int t = 0; t < threads; t++) {
      assertEquals(LongStream.range(0, each).boxed().toList(), appliedFor("t" + t));
    }
  }

  @Test
  void shouldIssueAnExpiryCommandWithinOneTickOfADeadline() {
    state.deadline = new LeaseTime(Duration.ofMillis(1020).toNanos());

    time.advance(Duration.ofSeconds(1));
    assertTrue(state.commands.isEmpty(), "expired early");
    time.advance(Duration.ofMillis(70));

    assertEquals(List.of(Command.Expire.in(1)), state.commands);
    assertTrue(state.leaseTime().compareTo(new LeaseTime(1_020_000_000)) >= 0);
  }

  @Test
  void shouldWriteNoEntryWhileNoDeadlineIsDue() {
    time.advance(Duration.ofHours(1));

    assertTrue(state.commands.isEmpty());
    assertEquals(Duration.ofHours(1).toNanos(), log.leaseNow().nanos());
  }

  @Test
  void shouldNotCountAProcessPauseAgainstLeaseTtls() {
    state.deadline = new LeaseTime(Duration.ofSeconds(10).toNanos());
    time.advance(Duration.ofSeconds(1));

    time.jump(Duration.ofMinutes(1));

    assertTrue(log.leaseNow().nanos() < Duration.ofSeconds(2).toNanos(), log.leaseNow().toString());
    assertTrue(state.commands.isEmpty());
  }

  @Test
  void shouldRefuseEverythingAfterClose() {
    var accepted = log.submit(command("before"));
    log.close();
    log.close();

    assertFailsWith(UnavailableException.class, log.submit(command("after")));
    assertFailsWith(UnavailableException.class, log.readBarrier());
    assertFailsWith(UnavailableException.class, log.atOneRevision(() -> 1));
    assertEquals(new Outcome.Removed(1), accepted.join());
    assertEquals(1, state.commands.size());
    assertEquals(0, time.timers(), "the ticks must stop");
  }

  @Test
  void shouldStopWhenTheStateMachineThrows() {
    state.broken = true;

    assertFailsWith(IndeterminateException.class, log.submit(command("breaks")));
    state.broken = false;

    assertFailsWith(UnavailableException.class, log.submit(command("after")));
    assertFailsWith(UnavailableException.class, log.readBarrier());
    assertTrue(state.commands.isEmpty());
  }

  @Test
  @Tag("G35")
  void shouldRejectCommandsBeyondThePendingLimit() {
    var refused = new ArrayList<CompletableFuture<Outcome>>();

    log.atOneRevision(
            () -> {
              for (int i = 0; i < DirectLog.MAX_WAITING; i++) {
                refused.add(log.submit(command("x")));
              }
              return 0;
            })
        .join();

    assertFailsWith(OverloadedException.class, refused.get(refused.size() - 1));
    refused.remove(refused.size() - 1);
    time.runReady();
    assertTrue(refused.stream().noneMatch(CompletableFuture::isCompletedExceptionally));
    assertTrue(refused.stream().allMatch(CompletableFuture::isDone));
  }

  @Test
  void shouldFailAReadThatThrowsAndKeepAcceptingCommands() {
    CompletableFuture<Object> look =
        log.atOneRevision(() -> {
          throw new IllegalArgumentException("bad look");
        });

    assertInstanceOf(
        IllegalArgumentException.class,
        assertThrows(CompletionException.class, look::join).getCause());
    assertFalse(log.submit(command("next")).isCompletedExceptionally());
  }

  /** Waits after every hundred commands, to stay below the in-flight limit. */
  private static void submitInTurn(DirectLog busy, String bucket, int count) {
    for (int i = 0; i < count; i++) {
      CompletableFuture<Outcome> result = busy.submit(new Command.RemoveRevision(bucket, i));
      if (i % 100 == 99) {
        result.join();
      }
    }
  }

  private List<Long> appliedFor(String bucket) {
    return state.commands.stream()
        .map(Command.RemoveRevision.class::cast)
        .filter(remove -> remove.bucket().equals(bucket))
        .map(Command.RemoveRevision::revision)
        .toList();
  }

  private static void assertFailsWith(
      Class<? extends HoldfastException> kind, CompletableFuture<?> future) {
    assertInstanceOf(kind, assertThrows(CompletionException.class, future::join).getCause());
  }

  private static Command command(String bucket) {
    return new Command.DeleteBucket(bucket);
  }

  @Test
  void shouldReportAFatalFailureOnceThereIsMemory() {
    var reports = new ArrayList<String>();
    var reporting =
        DirectLog.open(
            state,
            time,
            failure -> {
              reports.add(failure.getMessage());
              if (reports.size() == 1) {
                throw new OutOfMemoryError();
              }
            });
    state.broken = true;

    assertTrue(reporting.submit(command("a")).isCompletedExceptionally());
    time.advance(Duration.ofSeconds(5));

    assertEquals(List.of("broken on purpose", "broken on purpose"), reports);
  }
}
