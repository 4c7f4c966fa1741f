package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.store.SteppedScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests forwarded writes while the leader's disk is nearly full. */
class LeaderWithoutRoomTest {
  private static final Outcome DONE = new Outcome.Removed(1);

  private final SteppedScheduler time = new SteppedScheduler();
  private final WaitLimit waitLimit = new WaitLimit(time.clock(), Duration.ofSeconds(4));
  private final Batcher leader =
      new Batcher(BatchLimits.DEFAULT, waitLimit, null, false, () -> false, batch -> {});
  private final List<ForwardCodec.Request> proposed = new ArrayList<>();
  private final ForwardedWriteHandler desk =
      new ForwardedWriteHandler(
          term -> true, leader::refusal, (request, batch) -> proposed.add(request), () -> 7);
  private final Batcher follower =
      new Batcher(
          BatchLimits.DEFAULT, waitLimit, null, false, () -> true, batch -> this.send(batch));
  private final Forwarder forwarder =
      new Forwarder(
          follower,
          (to, request, answer) -> desk.handle(ForwardCodec.request(request), answer::answered),
          (member, term, committed) -> {},
          time,
          waitLimit,
          1);

  private void send(Batch batch) {
    forwarder.send(batch);
  }

  @AfterEach
  void close() {
    time.close();
  }

  private static Command put(String key) {
    return Command.Write.of("b", Operation.Put.of(key, Bytes.EMPTY));
  }

  private static Command renewal(String key) {
    var put = Operation.Put.of(key, Bytes.EMPTY).withTtl(Ttl.of(Duration.ofSeconds(10)));
    return Command.Write.of("b", put, new Condition.KeyAt(key, 1));
  }

  /** One put among them must not cost anybody a lease. */
  @Test
  void shouldAcceptForwardedLeaseRenewalsButRejectForwardedPuts() {
    var first = follower.submit(renewal("lease1"));
    var put = follower.submit(put("key"));
    var second = follower.submit(renewal("lease2"));

    forwarder.follow(new Member(2, 0), 3);
    follower.dispatchIn(3);

    var why = assertThrows(CompletionException.class, put::join).getCause();
    assertInstanceOf(UnavailableException.class, why);
    assertEquals(1, proposed.size());
    assertEquals(List.of(renewal("lease1"), renewal("lease2")), proposed.get(0).commands());
    forwarder.applied(3, proposed.get(0).origin(), Collections.nCopies(2, DONE));
    assertEquals(List.of(DONE, DONE), List.of(first.join(), second.join()));
  }
}
