package io.holdfast.raft.internal.engine.jraft;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.List;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** A read in term 2 races with its start, after this node led three voters in term 1. */
@JCStressTest
@Outcome(id = "0", expect = ACCEPTABLE, desc = "four voters have no majority of two")
@Outcome(expect = FORBIDDEN, desc = "the new term was paired with the old voters")
@State
public class ThreeVotersStressTest {
  private static final List<PeerId> FOUR =
      List.of(new PeerId("a", 0), new PeerId("b", 0), new PeerId("c", 0), new PeerId("d", 0));

  private final ThreeVoters voters = new ThreeVoters(FOUR.get(0));

  public ThreeVotersStressTest() {
    voters.leading(1, FOUR.subList(0, 3));
  }

  @Actor
  public void lead() {
    voters.leading(2, FOUR);
  }

  @Actor
  public void read(I_Result result) {
    result.r1 = voters.partnersIn(2).size();
  }
}
