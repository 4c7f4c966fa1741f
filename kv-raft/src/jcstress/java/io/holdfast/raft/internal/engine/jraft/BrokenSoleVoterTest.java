package io.holdfast.raft.internal.engine.jraft;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.List;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Tests that recording a configuration after its append would let a read trust this node alone. */
@JCStressTest
@Outcome(id = "false, true", expect = ACCEPTABLE, desc = "before the append")
@Outcome(id = "false, false", expect = ACCEPTABLE, desc = "appended and seen between the two reads")
@Outcome(id = "true, false", expect = ACCEPTABLE, desc = "after the append")
@Outcome(expect = FORBIDDEN, desc = "sole voter although the log names another voter")
@State
public class BrokenSoleVoterTest {
  private static final PeerId SELF = new PeerId("node-1", 0);
  private static final List<PeerId> BOTH = List.of(SELF, new PeerId("node-2", 0));

  private final SoleVoter sole = new SoleVoter(SELF, voters -> {});
  private volatile boolean appended;

  @Actor
  public void append() {
    appended = true;
    sole.onConfiguration(BOTH, null);
  }

  @Actor
  public void read(ZZ_Result result) {
    result.r1 = appended;
    result.r2 = sole.isSoleVoter();
  }
}
