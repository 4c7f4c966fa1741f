package io.holdfast.raft.internal.engine.jraft;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.holdfast.raft.internal.engine.Member;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Tests that a node refuses only one of two rivals whose pre-votes arrive at once. */
@JCStressTest
@Outcome(
    id = {"true, false", "false, true"},
    expect = ACCEPTABLE,
    desc = "one was refused")
@Outcome(expect = FORBIDDEN, desc = "both or neither were refused")
@State
public class PreVoteTiesStressTest {
  private static final RequestVoteRequest FROM_SECOND = request(2, 1);
  private static final RequestVoteRequest FROM_THIRD = request(3, 1);

  private final PreVoteTies ties;

  public PreVoteTiesStressTest() {
    var peers = new ScriptedPeers();
    peers.answersVotes = false;
    ties = new PreVoteTies(peers);
    try {
      for (int to = 2; to <= 3; to++) {
        ties.send(new Member(to, 0).endpoint(), request(1, to), (reply, e) -> {}, Duration.ZERO);
      }
    } catch (RemotingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static RequestVoteRequest request(int from, int to) {
    return RequestVoteRequest.newBuilder()
        .setGroupId("group")
        .setPreVote(true)
        .setServerId(new Member(from, 0).toString())
        .setPeerId(new Member(to, 0).toString())
        .setTerm(1)
        .setLastLogIndex(0)
        .setLastLogTerm(0)
        .build();
  }

  @Actor
  public void second(ZZ_Result result) {
    result.r1 = ties.tryRefuse(FROM_SECOND);
  }

  @Actor
  public void third(ZZ_Result result) {
    result.r2 = ties.tryRefuse(FROM_THIRD);
  }
}
