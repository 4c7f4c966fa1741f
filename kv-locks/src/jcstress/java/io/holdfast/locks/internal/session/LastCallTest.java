package io.holdfast.locks.internal.session;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Two threads make a call when the client has room for one. */
@JCStressTest
@Outcome(
    id = {"true, false", "false, true"},
    expect = Expect.ACCEPTABLE,
    desc = "one is accepted")
@Outcome(expect = Expect.FORBIDDEN, desc = "the limit is exceeded, or both are refused")
@State
public class LastCallTest {
  private final CallRegistry calls = new CallRegistry(1);

  @Actor
  public void first(ZZ_Result result) {
    result.r1 = calls.tryReserve();
  }

  @Actor
  public void second(ZZ_Result result) {
    result.r2 = calls.tryReserve();
  }
}
