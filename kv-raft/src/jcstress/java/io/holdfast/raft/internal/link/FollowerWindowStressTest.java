package io.holdfast.raft.internal.link;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** A reply arrives while the replicator sends more entries. */
@JCStressTest
@Outcome(id = "false, true", expect = ACCEPTABLE, desc = "narrow until the second reply")
@Outcome(expect = FORBIDDEN, desc = "bytes were miscounted")
@State
public class FollowerWindowStressTest {
  private static final AppendEntriesResponse STORED =
      AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build();

  private final FollowerWindow window = new FollowerWindow();
  private final Queue<InvokeCallback> unanswered = new ConcurrentLinkedQueue<>();

  public FollowerWindowStressTest() {
    send();
  }

  @Actor
  public final void send() {
    try {
      window.send(FollowerWindow.MAX_WIDE_BYTES, (reply, failure) -> {}, unanswered::add);
    } catch (RemotingException e) {
      throw new AssertionError(e);
    }
  }

  @Actor
  public void reply() {
    unanswered.remove().complete(STORED, null);
  }

  @Arbiter
  public void check(ZZ_Result result) {
    result.r1 = window.isWide();
    reply();
    result.r2 = window.isWide();
  }
}
