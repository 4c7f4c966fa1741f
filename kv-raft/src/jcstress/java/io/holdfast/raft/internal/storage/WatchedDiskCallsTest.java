package io.holdfast.raft.internal.storage;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;

/** Tests that each of two concurrent syncs is tracked for as long as it lasts (guarantee G17). */
@JCStressTest
@Outcome(id = "0, 0, 0", expect = ACCEPTABLE, desc = "tracked while pending, then removed")
@Outcome(expect = FORBIDDEN, desc = "a call was missed, had an impossible age or was never removed")
@State
public class WatchedDiskCallsTest {
  private final WatchedCalls calls = new WatchedCalls();

  @Actor
  public void first() {
    calls.sync();
  }

  @Actor
  public void watch(III_Result result) {
    calls.pass();
    result.r1 = calls.impossibleAges();
    calls.sync();
  }

  @Arbiter
  public void check(III_Result result) {
    result.r2 = calls.missed();
    result.r3 = calls.left();
  }
}
