package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.store.SteppedScheduler;
import io.holdfast.raft.internal.write.ForwardCodec.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the results that a follower returns for forwarded writes. */
@Tag("G6")
@SuppressWarnings("FutureReturnValueIgnored") // each test checks the results that it needs
class ForwarderTest {
  private static final long RUN = 77;
  private static final Duration PATIENCE = Duration.ofSeconds(4);
  private static final Member LEADER = new Member(2, 0);

  private record Asked(Member leader, ForwardCodec.Request request, PeerAnswer answer) {}

  private final List<Asked> asked = new ArrayList<>();
  private final SteppedScheduler time = new SteppedScheduler();
  private final WaitLimit waitLimit = new WaitLimit(time.clock(), PATIENCE);
  private final List<String> catchUps = new ArrayList<>();
  private boolean reachable = true;
  private final Batcher batcher =
      new Batcher(
          BatchLimits.DEFAULT, waitLimit, null, false, () -> true, batch -> this.send(batch));
  private final Forwarder forwarder =
      new Forwarder(
          batcher,
          this::ask,
          (leader, term, committed) -> catchUps.add(leader + " in " + term + " up to " + committed),
          time,
          waitLimit,
          RUN);

  @AfterEach
  void close() {
    time.close();
  }

  private void send(Batch batch) {
    forwarder.send(batch);
  }

  private void ask(Member leader, byte[] request, PeerAnswer answer) {
    asked.add(new Asked(leader, ForwardCodec.request(request), answer));
    if (!reachable) {
      answer.notSent("no connection");
    }
  }

  @BeforeEach
  void follow() {
    forwarder.follow(LEADER, 3);
    batcher.dispatchIn(3);
  }

  private CompletableFuture<Outcome> submit() {
    return batcher.submit(new Command.RemoveRevision("b", 1));
  }

  private static Command put() {
    return Command.Write.of("b", Operation.Put.of("key", Bytes.EMPTY));
  }

  private void tick() {
    batcher.expireOverdue();
    forwarder.expireOverdue();
  }

  private void applied(long term, Origin origin) {
    forwarder.applied(term, origin, List.of(new Outcome.Removed(1)));
  }

  private static <T extends HoldfastException> T failure(
      Class<T> kind, CompletableFuture<Outcome> answer) {
    assertTrue(answer.isDone(), "no answer yet");
    return assertInstanceOf(kind, assertThrows(CompletionException.class, answer::join).getCause());
  }

  @Test
  void shouldCompleteAForwardedWriteOnlyOnceItIsAppliedLocally() {
    var answer = submit();

    assertEquals(LEADER, asked.get(0).leader());
    assertEquals(3, asked.get(0).request().term());
    asked.get(0).answer().answered(ForwardCodec.encode(new Reply.Committed(7)));
    assertFalse(answer.isDone(), "answered before this node has applied it");
    assertEquals(List.of("node-2:0 in 3 up to 7"), catchUps);

    applied(3, asked.get(0).request().origin());
    assertEquals(new Outcome.Removed(1), answer.join());
  }

  @Test
  void shouldNotMistakeAnotherNodesEntriesForItsOwn() {
    var answer = submit();
    Origin own = asked.get(0).request().origin();

    applied(3, new Origin(RUN + 1, own.number()));
    assertFalse(answer.isDone());
    forwarder.applied(3, null, List.of());
    assertFalse(answer.isDone());

    applied(3, own);
    assertTrue(answer.isDone());
  }

  /** An entry of a later term comes after all of an earlier one. */
  @Test
  void shouldResendAnUnwrittenBatchToTheNextLeader() {
    var answer = submit();
    asked.get(0).answer().lost("the connection was closed");
    forwarder.follow(new Member(3, 0), 4);
    batcher.dispatchIn(4);
    time.advance(Forwarder.RETRY_DELAY);
    assertEquals(1, asked.size(), "it may still be met");

    forwarder.applied(4, null, List.of());

    assertFalse(answer.isDone());
    assertEquals(2, asked.size());
    assertEquals(new Member(3, 0), asked.get(1).leader());
    assertEquals(4, asked.get(1).request().term());
    applied(4, asked.get(1).request().origin());
    assertEquals(new Outcome.Removed(1), answer.join());
  }

  /** The leader sees by the number that it has this one already. */
  @Test
  void shouldResendALostRequestUnchangedBeforeAnyLaterBatch() {
    var first = submit();
    submit();
    asked.get(0).answer().lost("the connection was closed");
    time.advance(Forwarder.RETRY_DELAY);
    assertEquals(2, asked.size());
    assertEquals(asked.get(0).request(), asked.get(1).request());

    asked.get(1).answer().answered(ForwardCodec.encode(new Reply.Committed(7)));

    assertEquals(3, asked.size());
    applied(3, asked.get(0).request().origin());
    assertTrue(first.isDone());
  }

  @Test
  void shouldCompleteAnAppliedWriteEvenIfTheLeadersReplyIsLost() {
    var answer = submit();
    asked.get(0).answer().lost("the connection was closed");

    applied(3, asked.get(0).request().origin());

    assertEquals(new Outcome.Removed(1), answer.join());
    forwarder.applied(4, null, List.of());
  }

  @Test
  void shouldFailARejectedBatchAtOnce() {
    var refused = submit();
    asked.get(0).answer().answered(ForwardCodec.encode(new Reply.Refused("the disk is full")));
    assertTrue(
        String.valueOf(failure(UnavailableException.class, refused).getMessage())
            .contains("the disk is full"));
  }

  @Test
  void shouldRetryAnUnreachableLeaderUntilTheTimeout() {
    var unsent = submit();
    asked.get(0).answer().notSent("no connection");
    time.advance(Forwarder.RETRY_DELAY);
    asked.get(1).answer().answered(ForwardCodec.encode(new Reply.NotLeader()));
    assertFalse(unsent.isDone());
    time.advance(Forwarder.RETRY_DELAY);
    asked.get(2).answer().notSent("no connection");
    forwarder.clearLeader();
    batcher.holdUntilLeader();
    time.advance(PATIENCE);
    batcher.expireOverdue();

    failure(UnavailableException.class, unsent);
    assertEquals(0, batcher.waiting());
  }

  /** The caller waits through several leaders, and gets its answer before it gives up. */
  @Test
  void shouldNotExtendTheTimeoutForASecondUnreachableLeader() {
    reachable = false;
    var unsent = submit();
    time.advance(PATIENCE.multipliedBy(3).dividedBy(4));
    forwarder.follow(new Member(3, 0), 4);
    batcher.dispatchIn(4);
    time.advance(PATIENCE.dividedBy(4).minus(Forwarder.RETRY_DELAY));
    tick();
    assertFalse(unsent.isDone(), "before its time");

    time.advance(Forwarder.RETRY_DELAY.multipliedBy(2));
    tick();

    failure(UnavailableException.class, unsent);
    assertEquals(0, batcher.waiting());
  }

  /** The leader refuses a batch as a whole when its disk is short. */
  @Test
  void shouldResendOnlyThePriorityCommandsOfARejectedBatch() {
    var before = submit();
    var growing = batcher.submit(put());
    var vital = submit();
    var after = submit();
    asked.get(0).answer().answered(ForwardCodec.encode(new Reply.Committed(7)));
    applied(3, asked.get(0).request().origin());
    assertTrue(before.isDone());
    assertEquals(3, asked.get(1).request().commands().size());

    String why = "nothing was written: the disk is short";
    asked.get(1).answer().answered(ForwardCodec.encode(new Reply.Refused(why)));

    String told = String.valueOf(failure(UnavailableException.class, growing).getMessage());
    assertEquals(told.indexOf("nothing was written"), told.lastIndexOf("nothing was written"));
    assertTrue(told.contains("the disk is short"), told);
    assertFalse(vital.isDone());
    assertEquals(2, asked.get(2).request().commands().size());
    assertEquals(3, asked.get(2).request().origin().number());
    forwarder.applied(
        3,
        asked.get(2).request().origin(),
        List.of(new Outcome.Removed(1), new Outcome.Removed(2)));
    assertEquals(new Outcome.Removed(1), vital.join());
    assertEquals(new Outcome.Removed(2), after.join());
    assertEquals(0, batcher.waiting());
  }

  /**
   * A write that the leader may have received can still commit, so it must not be reported as
   * unwritten.
   */
  @Test
  void shouldNotReportALostRequestAsUnwritten() {
    var answer = submit();
    asked.get(0).answer().lost("the connection was closed");
    time.advance(Forwarder.RETRY_DELAY);
    asked.get(1).answer().notSent("no connection");
    forwarder.clearLeader();
    batcher.holdUntilLeader();
    time.advance(PATIENCE);
    batcher.expireOverdue();
    assertFalse(answer.isDone());

    forwarder.expireOverdue();

    failure(IndeterminateException.class, answer);
  }

  @Test
  void shouldReportAnUnknownOutcomeAfterASnapshotIsInstalled() {
    var answer = submit();

    forwarder.restored();

    failure(IndeterminateException.class, answer);
  }

  /** Otherwise requests lost on a broken connection would count as in flight forever. */
  @Test
  void shouldTimeOutALostForwardedBatch() {
    var lost = submit();
    asked.get(0).answer().lost("the connection was closed");
    time.advance(PATIENCE.minusNanos(1));

    forwarder.expireOverdue();
    assertFalse(lost.isDone(), "before its time");
    time.advance(Duration.ofNanos(1));
    forwarder.expireOverdue();

    failure(IndeterminateException.class, lost);
    assertEquals(0, batcher.waiting());
  }

  @Test
  void shouldDelayABatchUntilItsRaftTermMatchesTheLeaders() {
    forwarder.follow(LEADER, 4);
    var answer = submit();
    assertEquals(List.of(), asked);
    batcher.dispatchIn(4);
    time.advance(Forwarder.RETRY_DELAY);

    assertEquals(4, asked.get(0).request().term());
    assertFalse(answer.isDone());
  }
}
