package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.raft.internal.store.SteppedScheduler;
import io.holdfast.simulation.support.OneErrorScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // each test checks the results that it needs
class BatcherTest {
  private static final BatchLimits SMALL = new BatchLimits(3, 1 << 20, 1, 4, 1 << 20, 2, 1 << 20);

  private final List<Batch> sealed = new ArrayList<>();
  private boolean roomToGrow = true;
  private final SteppedScheduler time = new SteppedScheduler();
  private final WaitLimit waitLimit = new WaitLimit(time.clock(), Duration.ofSeconds(4));
  private final Batcher batcher =
      new Batcher(SMALL, waitLimit, null, false, () -> roomToGrow, sealed::add);

  @AfterEach
  void close() {
    time.close();
  }

  @Test
  void shouldKeepDispatchingAfterAnErrorOrElseBeStuck() {
    int stuck = 0;
    for (int step = 0; ; step++) {
      var clock = new OneErrorScheduler(time);
      var struck =
          new Batcher(
              SMALL,
              new WaitLimit(clock, Duration.ofSeconds(4)),
              null,
              false,
              () -> true,
              sealed::add);
      sealed.clear();
      struck.dispatchIn(1);
      clock.failAfter(step);
      OneErrorScheduler.contain(() -> struck.submit(put("a")));
      if (!clock.disarm()) {
        break;
      }

      struck.submit(put("b"));

      assertEquals(sealed.isEmpty(), struck.isStuck(), "at step " + step);
      stuck += struck.isStuck() ? 1 : 0;
    }
    assertTrue(stuck > 0);
  }

  @Test
  void shouldDispatchASingleCommandImmediately() {
    batcher.dispatchIn(1);

    batcher.submit(put("a"));

    assertEquals(List.of(List.of("a")), keys());
  }

  @Test
  void shouldFillTheNextBatchWhileThePreviousOneCommits() {
    batcher.dispatchIn(1);
    submit("a", "b", "c");
    assertEquals(List.of(List.of("a")), keys());

    batcher.committed(sealed.get(0));

    assertEquals(List.of(List.of("a"), List.of("b", "c")), keys());
  }

  @Test
  void shouldSplitCommandsThatExceedOneBatch() {
    batcher.dispatchIn(1);
    submit("a", "b", "c", "d");
    var tick = new Command.AdvanceTime(1);
    batcher.submit(tick);
    batcher.committed(sealed.get(0));

    batcher.committed(sealed.get(1));

    assertEquals(List.of("b", "c", "d"), keys().get(1));
    assertEquals(List.of(tick), sealed.get(2).commands());
  }

  @Test
  void shouldPutTheTimeAdvanceCommandLastInItsBatch() {
    batcher.dispatchIn(1);
    batcher.submit(put("first"));
    batcher.submitLast(new Command.AdvanceTime(1));
    batcher.submitLast(new Command.AdvanceTime(1));
    batcher.submit(put("renewal"));

    batcher.committed(sealed.get(0));

    assertEquals(List.of(put("renewal"), new Command.AdvanceTime(1)), sealed.get(1).commands());
  }

  @Test
  void shouldAnswerEachCommandWithItsOwnOutcome() {
    batcher.dispatchIn(1);
    var first = batcher.submit(put("a"));
    Outcome written = new Outcome.Written(1, 7, 1, false);

    batcher.applied(sealed.get(0), List.of(written));

    assertSame(written, first.join());
  }

  @Test
  @Tag("G35")
  void shouldRejectExcessWritesButReserveRoomForRenewalsAndReleases() {
    batcher.dispatchIn(1);
    submit("a", "b", "c", "d");

    assertInstanceOf(OverloadedException.class, failure(batcher.submit(put("e"))));

    assertInstanceOf(
        OverloadedException.class,
        failure(batcher.submit(Command.Write.of("bucket", Operation.Delete.of("a")))));
    assertFalse(batcher.submit(renewal("own")).isDone());
    assertInstanceOf(
        OverloadedException.class,
        failure(batcher.submit(renewal("second"))),
        "a client gets half");
    assertFalse(batcher.submit(renewal("other"), 100, Sender.client()).isDone());
    assertInstanceOf(
        OverloadedException.class, failure(batcher.submit(renewal("third"), 100, Sender.client())));
  }

  @Test
  @Tag("G35")
  void shouldAcceptCommandsAgainOnceSomeComplete() {
    batcher.dispatchIn(1);
    submit("a", "b", "c", "d");

    batcher.applied(sealed.get(0), List.of(new Outcome.Removed(0)));

    assertFalse(batcher.submit(put("e")).isDone());
  }

  /** They count towards the in-flight limit, keep their order and precede later commands. */
  @Test
  @Tag("G6")
  void shouldQueueCommandsUntilThereIsALeader() {
    submit("a", "b", "c", "d");
    assertInstanceOf(OverloadedException.class, failure(batcher.submit(put("e"))));
    assertEquals(List.of(), sealed);
    assertInstanceOf(UnavailableException.class, batcher.refusal());

    batcher.dispatchIn(7);

    assertEquals(List.of(List.of("a", "b", "c")), keys());
    assertEquals(7, sealed.get(0).term());
  }

  @Test
  @Tag("G6")
  void shouldKeepQueuedCommandsAcrossALeaderChange() {
    batcher.dispatchIn(1);
    submit("a", "b");

    batcher.holdUntilLeader();
    batcher.failed(sealed.get(0), () -> new IndeterminateException("stepped down"));
    submit("c");
    assertEquals(1, sealed.size());
    batcher.dispatchIn(2);

    assertEquals(List.of(List.of("a"), List.of("b", "c")), keys());
    assertEquals(2, sealed.get(1).term());
  }

  /** A caller's writes keep their order. */
  @Test
  @Tag("G6")
  void shouldRequeueUnwrittenCommandsAheadOfLaterOnes() {
    batcher.dispatchIn(1);
    var first = batcher.submit(put("a"));
    submit("b", "c");
    batcher.holdUntilLeader();

    batcher.retry(sealed.get(0));
    batcher.dispatchIn(2);

    assertEquals(List.of(List.of("a"), List.of("a", "b", "c")), keys());
    batcher.applied(sealed.get(1), Collections.nCopies(3, new Outcome.Written(1, 7, 1, false)));
    assertTrue(first.isDone());
    assertEquals(0, batcher.waiting());
  }

  @Test
  @Tag("G6")
  void shouldRejectOnlyCommandsThatWaitedTooLong() {
    var old = batcher.submit(put("a"));
    time.advance(Duration.ofNanos(1));
    var young = batcher.submit(put("b"));

    time.advance(waitLimit.timeout().minusNanos(2));
    batcher.expireOverdue();
    assertFalse(old.isDone(), "before its time");
    time.advance(Duration.ofNanos(1));
    batcher.expireOverdue();

    assertInstanceOf(UnavailableException.class, failure(old));
    assertFalse(young.isDone());
    batcher.dispatchIn(1);
    assertEquals(List.of(List.of("b")), keys());
  }

  /** Its timeout does not restart with each new leader. */
  @Test
  void shouldRequeueOnlyUnexpiredCommandsWhenABatchIsRetried() {
    var old = batcher.submit(put("a"));
    time.advance(waitLimit.timeout().dividedBy(2));
    var young = batcher.submit(put("b"));
    batcher.dispatchIn(1);
    time.advance(waitLimit.timeout().dividedBy(2));

    batcher.retry(sealed.get(0));

    assertInstanceOf(UnavailableException.class, failure(old));
    assertFalse(young.isDone());
    assertEquals(List.of(List.of("a", "b"), List.of("b")), keys());
    assertEquals(1, batcher.waiting());
  }

  @Test
  void shouldNotRequeueUnwrittenCommandsAfterStop() {
    batcher.dispatchIn(1);
    var first = batcher.submit(put("a"));
    batcher.pause(new UnavailableException("the disk is full"));
    assertInstanceOf(IndeterminateException.class, failure(first));

    batcher.retry(sealed.get(0));

    assertEquals(0, batcher.waiting());
  }

  @Test
  void shouldAcceptRenewalsButRejectPutsWhenTheDiskIsNearlyFull() {
    batcher.dispatchIn(1);
    roomToGrow = false;

    assertInstanceOf(UnavailableException.class, failure(batcher.submit(put("a"))));
    assertFalse(batcher.submit(renewal("lease")).isDone());
  }

  @Test
  void shouldFailSentCommandsAsIndeterminateAndQueuedOnesAsUnavailableOnStop() {
    batcher.dispatchIn(1);
    var handedOver = batcher.submit(put("a"));
    var waiting = batcher.submit(put("b"));

    batcher.stop(new UnavailableException("the disk failed")).run();

    assertInstanceOf(IndeterminateException.class, failure(handedOver));
    assertInstanceOf(UnavailableException.class, failure(waiting));
    assertTrue(failure(batcher.submit(put("c"))).toString().contains("the disk failed"));
  }

  @Test
  void shouldFailEachCallerWithASeparateExceptionInstance() {
    batcher.dispatchIn(1);
    batcher.submit(put("a"));
    var second = batcher.submit(put("b"));
    var third = batcher.submit(put("c"));
    batcher.committed(sealed.get(0));
    batcher.applied(sealed.get(0), List.of(new Outcome.Removed(0)));
    var fourth = batcher.submit(put("d"));
    var fifth = batcher.submit(renewal("e"));

    batcher.stop(new UnavailableException("the disk failed")).run();

    assertNotSame(failure(second), failure(third), "waiting adds traces to an exception");
    assertNotSame(failure(fourth), failure(fifth), "waiting adds traces to an exception");
  }

  @Test
  void shouldNotAcknowledgeAfterAStop() {
    batcher.dispatchIn(1);
    var handedOver = batcher.submit(put("a"));
    batcher.stop(new UnavailableException("the disk failed")).run();

    batcher.applied(sealed.get(0), List.of(new Outcome.Removed(0)));

    assertInstanceOf(IndeterminateException.class, failure(handedOver));
  }

  @Test
  void shouldRejectWhilePausedAndResumeAfterwards() {
    batcher.dispatchIn(1);
    var waitsForSpace = batcher.submit(put("a"));
    batcher.pause(new UnavailableException("the disk is full"));

    assertInstanceOf(IndeterminateException.class, failure(waitsForSpace));
    assertInstanceOf(UnavailableException.class, failure(batcher.submit(put("b"))));

    batcher.resume();
    batcher.committed(sealed.get(0));
    assertFalse(batcher.submit(put("c")).isDone());
    assertEquals(List.of(List.of("a"), List.of("c")), keys());
  }

  /** Otherwise a follower would have two batches in flight, which could be reordered. */
  @Test
  void shouldDelayTheNextBatchUntilPriorityCommandsOfARejectedBatchCommit() {
    batcher.dispatchIn(1);
    submit("a", "b");
    batcher.submit(renewal("lease"));
    batcher.committed(sealed.get(0));

    Batch vital = batcher.refuseGrowth(sealed.get(1), () -> new UnavailableException("no room"));
    submit("c");

    assertEquals(List.of(List.of("a"), List.of("b", "lease.lease")), keys());
    batcher.committed(Objects.requireNonNull(vital));
    assertEquals(List.of("c"), keys().get(2));
  }

  @Test
  @Tag("G51")
  void shouldFailTheRestOfAChainWhenOneOfItsWritesFails() {
    Sender chain = Sender.client().newChain();
    batcher.dispatchIn(1);
    batcher.submit(put("a"), 100, chain);
    var queued = batcher.submit(put("b"), 100, chain);
    batcher.submit(put("other"));

    batcher.failed(sealed.get(0), () -> new IndeterminateException("stepped down"));

    assertInstanceOf(UnavailableException.class, failure(queued));
    assertInstanceOf(UnavailableException.class, failure(batcher.submit(put("c"), 100, chain)));
    assertEquals(List.of(List.of("a"), List.of("other")), keys());
  }

  @Test
  @Tag("G51")
  void shouldFailTheRestOfAChainWhoseBatchIsRejectedWhileClosing() throws Exception {
    Sender chain = Sender.client().newChain();
    batcher.dispatchIn(1);
    var rejected = batcher.submit(put("a"), 100, chain);
    var queued = batcher.submit(put("b"), 100, chain);
    batcher.submit(put("other"));
    batcher.drain(new UnavailableException("closing"), Duration.ZERO);

    batcher.retry(sealed.get(0));

    assertEquals(List.of(List.of("a"), List.of("other")), keys());
    assertInstanceOf(UnavailableException.class, failure(rejected));
    assertInstanceOf(UnavailableException.class, failure(queued));
    assertEquals(1, batcher.waiting());
  }

  @Test
  @Tag("G51")
  void shouldNotResendADeleteWhoseChainAFullDiskHasBroken() {
    Sender chain = Sender.client().newChain();
    batcher.submit(put("a"), 100, chain);
    var delete = batcher.submit(Command.Write.of("bucket", Operation.Delete.of("a")), 100, chain);
    batcher.submit(renewal("own"));
    batcher.dispatchIn(1);

    Batch vital = batcher.refuseGrowth(sealed.get(0), () -> new UnavailableException("no room"));

    assertEquals(List.of(renewal("own")), Objects.requireNonNull(vital).commands());
    assertInstanceOf(UnavailableException.class, failure(delete));
  }

  @Test
  void shouldContinueAfterARejectedBatch() {
    batcher.dispatchIn(1);
    var rejected = batcher.submit(put("a"));
    batcher.submit(put("b"));

    batcher.failed(sealed.get(0), () -> new UnavailableException("queue full"));

    assertInstanceOf(UnavailableException.class, failure(rejected));
    assertEquals(List.of(List.of("a"), List.of("b")), keys());
  }

  @Test
  void shouldFailABatchWhoseDispatchThrowsAndContinue() {
    var given = new ArrayList<Batch>();
    var choking =
        new Batcher(
            SMALL,
            waitLimit,
            null,
            false,
            () -> true,
            batch -> {
              given.add(batch);
              if (given.size() == 1) {
                throw new OutOfMemoryError("planted");
              }
            });
    choking.dispatchIn(1);

    var first = choking.submit(put("a"));
    var second = choking.submit(put("b"));

    assertInstanceOf(IndeterminateException.class, failure(first));
    assertFalse(second.isDone());
    assertEquals(2, given.size());
    assertEquals(1, choking.waiting());
  }

  @Test
  void shouldReturnFromDrainAtOnceWhenIdle() throws InterruptedException {
    batcher.dispatchIn(1);
    batcher.submit(put("a"));
    batcher.applied(sealed.get(0), List.of(new Outcome.Removed(0)));

    batcher.drain(new UnavailableException("closed"), Duration.ofDays(1));

    assertInstanceOf(UnavailableException.class, failure(batcher.submit(put("b"))));
  }

  @Test
  void shouldRejectLimitsThatCouldOverflowTheEngineQueue() {
    assertThrows(InvalidArgumentException.class, () -> new BatchLimits(1, 1, 65, 1, 1, 0, 0));
  }

  private void submit(String... keys) {
    for (String key : keys) {
      batcher.submit(put(key));
    }
  }

  private static Command put(String key) {
    return Command.Write.of("bucket", Operation.Put.of(key, Bytes.utf8("value")));
  }

  private static Command renewal(String key) {
    var put =
        new Operation.Put(
            "lease." + key,
            Bytes.EMPTY,
            Headers.of("Lease-Renewal", "1"),
            Ttl.of(Duration.ofSeconds(10)),
            null,
            Operation.Rollup.NONE);
    return Command.Write.of("bucket", put, new Condition.KeyAt(put.key(), 1));
  }

  private List<List<String>> keys() {
    return sealed.stream()
        .map(batch ->
            batch.commands().stream()
                .map(command ->
                    command instanceof Command.Write write
                        ? write.operations()
                        : Collections.<Operation>emptyList())
                .flatMap(List::stream)
                .map(Operation::key)
                .toList())
        .toList();
  }

  private static Throwable failure(CompletableFuture<?> answer) {
    assertTrue(answer.isDone(), "still without an answer");
    var thrown = assertThrows(CompletionException.class, answer::join);
    return Objects.requireNonNull(thrown.getCause());
  }
}
