package io.holdfast.raft.internal.write;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.simulation.support.CallingThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that a forwarded batch is answered when it races with the first entry of a later term. */
@JCStressTest
@Outcome(id = "2, 0", expect = ACCEPTABLE, desc = "nothing was written, and nothing waits")
@Outcome(expect = FORBIDDEN, desc = "no reply, or a command stays counted as pending")
@State
public class ForwarderEndTest {
  private volatile PeerAnswer asked;
  private final Batcher batcher =
      new Batcher(
          BatcherActors.LIMITS,
          BatcherActors.WAIT_LIMIT,
          null,
          false,
          () -> true,
          batch -> this.send(batch));
  private final Forwarder forwarder =
      new Forwarder(
          batcher,
          this::ask,
          (leader, term, committed) -> {},
          new CallingThreads(),
          BatcherActors.WAIT_LIMIT,
          1);

  private volatile CompletableFuture<io.holdfast.kv.internal.engine.command.Outcome> answer;

  public ForwarderEndTest() {
    forwarder.follow(new Member(2, 0), 1);
    batcher.dispatchIn(1);
    answer = batcher.submit(BatcherActors.command(1));
  }

  private void send(Batch batch) {
    forwarder.send(batch);
  }

  private void ask(Member leader, byte[] request, PeerAnswer told) {
    asked = told;
  }

  @Actor
  public void refuse() {
    asked.answered(ForwardCodec.encode(new ForwardCodec.Reply.Refused("gone")));
  }

  @Actor
  public void applyLaterTerm() {
    forwarder.applied(2, new Origin(1, 99), List.of());
  }

  @Arbiter
  public void check(II_Result result) {
    // It was withdrawn before the refusal and sent again. That request is refused too.
    refuse();
    result.r1 = BatcherActors.kind(answer, 1);
    result.r2 = batcher.waiting();
  }
}
