package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.store.SteppedScheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a batcher in virtual time, on a log that takes a fixed time to commit. */
@SuppressWarnings("FutureReturnValueIgnored") // the latencies show that commands completed
class CommitDelayTest {
  private static final Duration COMMIT = Duration.ofMillis(1);

  private final SteppedScheduler time = new SteppedScheduler();

  @AfterEach
  void close() {
    time.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNeverDelayASingleCaller(boolean appliesFirst) {
    var log = new Log(true, COMMIT);
    log.appliesFirst = appliesFirst;
    log.writeInLoop(Duration.ZERO);
    time.advance(COMMIT.multipliedBy(100));

    assertEquals(100, log.latencies.getCount());
  }

  @Test
  void shouldRaiseThroughputByBatchingCallersThatWriteInALoop() {
    var delayed = new Log(true, COMMIT);
    var plain = new Log(false, COMMIT);
    for (Log log : List.of(delayed, plain)) {
      log.writeInLoop(COMMIT.dividedBy(10));
      log.writeInLoop(COMMIT.dividedBy(4));
    }
    time.advance(Duration.ofSeconds(1));

    assertEquals(1000, plain.latencies.getCount());
    assertEquals(1600.0, (double) delayed.latencies.getCount(), 2);
  }

  /** Like a lock's hand-over: one commit answers two callers, and only one of them writes again. */
  @Test
  void shouldBatchTwoRelatedWritesTogetherOnASlowNetwork() {
    Duration slow = Duration.ofMillis(100);
    var log = new Log(true, slow);
    log.writePairs(slow);

    time.advance(slow.multipliedBy(200));

    // A pair takes two periods in one batch, and three in two.
    assertEquals(200.0, (double) log.latencies.getCount(), 10);
  }

  @Test
  void shouldCommitAfterTheMaximumDelayIfNoFurtherWriteArrives() {
    Duration slow = Duration.ofMillis(100);
    var log = new Log(true, slow);
    log.write();
    var second = log.write();

    time.advance(slow.multipliedBy(2).plus(CommitDelay.MAX_DELAY).minusNanos(1));
    assertFalse(second.isDone());
    time.advance(Duration.ofNanos(1));
    assertTrue(second.isDone());
  }

  @Test
  void shouldNotDelayCommitsWhileFullBatchesAreQueued() {
    var log = new Log(true, COMMIT);
    int commands = 1 + 3 * BatchLimits.DEFAULT.batchCommands();
    for (int i = 0; i < commands; i++) {
      log.write();
    }
    time.advance(COMMIT.multipliedBy(4));

    assertEquals(commands, log.latencies.getCount());
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.05, 0.3, 1, 3, 30})
  void shouldBarelyChangeTheLatencyOfRandomlyArrivingWrites(double writesPerCommit) {
    var delayed = new Log(true, COMMIT);
    var plain = new Log(false, COMMIT);
    var random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      delayed.write();
      plain.write();
      time.advance(
          Duration.ofNanos((long) (random.nextExponential() * COMMIT.toNanos() / writesPerCommit)));
    }
    time.advance(Duration.ofSeconds(1));

    assertEquals(20_000, delayed.latencies.getCount());
    assertEquals(1, delayed.latencies.getAverage() / plain.latencies.getAverage(), 0.1);
  }

  private final class Log {
    final LongSummaryStatistics latencies = new LongSummaryStatistics();
    final Batcher batcher;
    boolean appliesFirst;

    Log(boolean delays, Duration commit) {
      batcher =
          new Batcher(
              BatchLimits.DEFAULT,
              new WaitLimit(time.clock(), Duration.ofMinutes(1)),
              delays ? time : null,
              true,
              () -> true,
              batch -> time.schedule(commit, () -> finish(batch)));
      batcher.dispatchIn(1);
    }

    void finish(Batch batch) {
      if (!appliesFirst) {
        batcher.committed(batch);
      }
      batcher.applied(batch, Collections.nCopies(batch.size(), new Outcome.Removed(1)));
      batcher.committed(batch);
    }

    CompletableFuture<Void> write() {
      long start = time.clock().nanos();
      return batcher
          .submit(new Command.RemoveRevision("bucket", 1))
          .thenRun(() -> latencies.accept(time.clock().nanos() - start));
    }

    void writePairs(Duration roundTrip) {
      write();
      time.schedule(
          COMMIT,
          () -> write().thenRun(() -> time.schedule(roundTrip, () -> writePairs(roundTrip))));
    }

    void writeInLoop(Duration pause) {
      Runnable next = () -> writeInLoop(pause);
      write().thenRun(pause.isZero() ? next : () -> time.schedule(pause, next));
    }
  }
}
