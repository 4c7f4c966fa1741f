package io.holdfast.raft.internal.cluster;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/** Tests that the answers of two peers do not overwrite each other. */
@JCStressTest
@Outcome(id = "true", expect = ACCEPTABLE, desc = "both clocks are known")
@Outcome(expect = FORBIDDEN, desc = "an answer was lost")
@State
public class PeerClocksStressTest {
  private static final Set<Member> PEERS = Set.of(new Member(2, 0), new Member(3, 0));
  private static final Answer TIME = new Answer.Time(new WallTime(1));

  private final CompletableFuture<Answer> second = new CompletableFuture<>();
  private final CompletableFuture<Answer> third = new CompletableFuture<>();
  private final PeerClocks clocks =
      new PeerClocks(Clock.SYSTEM, peer -> true, (peer, question) -> answerOf(peer));

  public PeerClocksStressTest() {
    clocks.poll(PEERS);
  }

  private CompletableFuture<Answer> answerOf(Member peer) {
    return peer.number() == 2 ? second : third;
  }

  @Actor
  public void secondAnswers() {
    second.complete(TIME);
  }

  @Actor
  public void thirdAnswers() {
    third.complete(TIME);
  }

  @Arbiter
  public void check(Z_Result result) {
    result.r1 = clocks.allReport(PEERS);
  }
}
