package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.J_Result;

/** Tests that a fence remembers the later of two concurrent holders. */
@JCStressTest
@Outcome(id = "2", expect = Expect.ACCEPTABLE, desc = "the later token is remembered")
@Outcome(expect = Expect.FORBIDDEN, desc = "the remembered token decreased")
@State
public class FenceAdmissionTest {
  private final FenceGuard guard = new FenceGuard("resource");

  @Actor
  public void earlier() {
    try {
      guard.admit(new FencingToken(1, 1));
    } catch (StaleTokenException refused) {
      // The later holder arrived first.
    }
  }

  @Actor
  public void later() {
    guard.admit(new FencingToken(1, 2));
  }

  @Arbiter
  public void check(J_Result result) {
    result.r1 = guard.newest().revision();
  }
}
