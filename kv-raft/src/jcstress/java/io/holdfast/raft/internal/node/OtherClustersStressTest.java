package io.holdfast.raft.internal.node;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.time.Clock;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that contacts on two event loops are both reported. */
@JCStressTest
@Outcome(id = "2", expect = ACCEPTABLE, desc = "both are reported")
@Outcome(expect = FORBIDDEN, desc = "a contact is lost")
@State
public class OtherClustersStressTest {
  private final OtherClusters others = new OtherClusters(Clock.SYSTEM);

  @Actor
  public void inquiry() {
    others.met("n2");
  }

  @Actor
  public void rejection() {
    others.met("n3");
  }

  @Arbiter
  public void check(I_Result result) {
    result.r1 = others.recent().size();
  }
}
