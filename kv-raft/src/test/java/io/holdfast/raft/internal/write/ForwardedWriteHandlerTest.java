package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.raft.internal.write.ForwardCodec.Reply;
import io.holdfast.raft.internal.write.ForwardCodec.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader proposes each forwarded batch once, however often it is asked. */
@Tag("G6")
class ForwardedWriteHandlerTest {
  private final List<Long> proposed = new ArrayList<>();
  private final List<ForwardedBatch> batches = new ArrayList<>();
  private final List<Reply> replies = new ArrayList<>();
  private long leading = 3;
  private @Nullable HoldfastException refusal;
  private final ForwardedWriteHandler desk =
      new ForwardedWriteHandler(
          term -> term == leading,
          vital -> vital ? null : refusal,
          (request, batch) -> {
            proposed.add(request.origin().number());
            batches.add(batch);
          },
          () -> 7);

  private void ask(long term, long run, long number) {
    ask(term, run, number, put("key"));
  }

  private void ask(long term, long run, long number, Command... commands) {
    var request = new Request(term, new Origin(run, number), List.of(commands));
    desk.handle(request, bytes -> replies.add(ForwardCodec.reply(bytes)));
  }

  private static Command put(String key) {
    return Command.Write.of("b", Operation.Put.of(key, Bytes.EMPTY));
  }

  private static Command renewal(int bytes) {
    var put = Operation.Put.of("lease", Bytes.wrap(new byte[bytes]));
    return Command.Write.of(
        "b", put.withTtl(Ttl.of(Duration.ofSeconds(10))), new Condition.KeyAt("lease", 1));
  }

  @Test
  void shouldProposeADuplicateRequestOnceAndAnswerBoth() {
    ask(3, 1, 1);
    ask(3, 1, 1);
    assertEquals(List.of(1L), proposed);

    batches.get(0).committed();
    ask(3, 1, 1);

    assertEquals(List.of(1L), proposed);
    assertEquals(
        List.of(new Reply.Committed(7), new Reply.Committed(7), new Reply.Committed(7)), replies);
  }

  /** A request that a broken connection delivers late. */
  @Test
  void shouldNotProposeABatchThatArrivesOutOfOrder() {
    ask(3, 1, 2);
    ask(3, 1, 1);
    ask(3, 2, 1);

    assertEquals(List.of(2L, 1L), proposed);
    assertInstanceOf(Reply.Unknown.class, replies.get(0));
  }

  /** After a failed leadership transfer, the leader continues in the same term. */
  @Test
  void shouldProposeAResentBatchAfterANotLeaderReply() {
    ask(3, 1, 1);
    batches.get(0).notLed(() -> new UnavailableException("the lead is handed on"));
    ask(3, 1, 1);
    batches.get(1).committed();

    assertEquals(List.of(1L, 1L), proposed);
    assertEquals(List.of(new Reply.NotLeader(), new Reply.Committed(7)), replies);
  }

  /** Its node has been told that nothing was written. */
  @Test
  void shouldNotProposeARejectedBatch() {
    refusal = new UnavailableException("the disk is full");
    ask(3, 1, 1);
    refusal = null;
    ask(3, 1, 1);

    assertEquals(List.of(), proposed);
    assertInstanceOf(Reply.Refused.class, replies.get(1));
  }

  /** The leader treats the requests of its own clients in the same way. */
  @Test
  void shouldProposeOnlyPriorityCommandsWhenTheDiskIsNearlyFull() {
    refusal = new UnavailableException("the disk is short");

    ask(3, 1, 1, renewal(1), put("key"));
    ask(3, 1, 2, renewal(Submission.MAX_VITAL_BYTES));
    ask(3, 1, 3, renewal(1), renewal(2));

    assertEquals(List.of(3L), proposed);
    assertEquals(2, replies.stream().filter(Reply.Refused.class::isInstance).count());
  }

  @Test
  void shouldRedirectBatchesThatArriveWhileTheLeaderCloses() {
    refusal = new StoreClosedException("nothing was written: the store is closed");

    ask(3, 1, 1);

    assertEquals(List.of(new Reply.NotLeader()), replies);
  }

  @Test
  void shouldReplyNotLeaderToABatchOfAnotherRaftTerm() {
    ask(2, 1, 1);
    ask(4, 1, 1);
    assertEquals(List.of(new Reply.NotLeader(), new Reply.NotLeader()), replies);

    leading = 4;
    ask(4, 1, 1);

    assertEquals(List.of(1L), proposed);
  }
}
