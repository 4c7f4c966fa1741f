package io.holdfast.kv.internal.engine.table.jcstress;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that a live key is found while the table grows. */
@JCStressTest
@Outcome(id = "2", expect = ACCEPTABLE, desc = "found twice")
@Outcome(expect = FORBIDDEN, desc = "lost while the table grew")
@State
public class KeyGrowthTest {
  private final WatchFixture stage = new WatchFixture();

  {
    for (int i = 1; i <= 5; i++) {
      stage.insert("k" + i, i);
    }
    stage.publish(5);
  }

  /** The sixth key needs more slots. */
  @Actor
  public void grow() {
    stage.insert("k6", 6);
    stage.publish(6);
  }

  @Actor
  public void read(I_Result result) {
    result.r1 =
        (stage.table.latest("k1") == null ? 0 : 1) + (stage.table.latest("k5") == null ? 0 : 1);
  }
}
