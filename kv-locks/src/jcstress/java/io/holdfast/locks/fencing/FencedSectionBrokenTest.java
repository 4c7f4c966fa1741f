package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that admitting and writing in separate steps can lose the later holder's write. */
@JCStressTest
@Outcome(id = "2", expect = Expect.ACCEPTABLE, desc = "the later holder's write stays")
@Outcome(expect = Expect.FORBIDDEN, desc = "the later holder's write is lost")
@State
public class FencedSectionBrokenTest {
  private final FenceGuard guard = new FenceGuard("resource");
  private volatile int value;

  @Actor
  public void earlier() {
    try {
      guard.admit(new FencingToken(1, 1));
      value = 1;
    } catch (StaleTokenException refused) {
      // The later holder arrived first.
    }
  }

  @Actor
  public void later() {
    guard.admit(new FencingToken(1, 2));
    value = 2;
  }

  @Arbiter
  public void check(I_Result result) {
    result.r1 = value;
  }
}
