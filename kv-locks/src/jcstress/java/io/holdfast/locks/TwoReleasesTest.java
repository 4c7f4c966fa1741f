package io.holdfast.locks;

import io.holdfast.locks.internal.hold.HoldClock;
import io.holdfast.locks.internal.hold.HoldPhase;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.session.LeaseValidity;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Two threads release one hold: one of them does it. */
@JCStressTest
@Outcome(
    id = {"true, false", "false, true"},
    expect = Expect.ACCEPTABLE,
    desc = "one releases")
@Outcome(expect = Expect.FORBIDDEN, desc = "both or none")
@State
public class TwoReleasesTest {
  private final HoldPhase phase =
      new HoldPhase(
          new LeaseValidity(
              new TestClock(),
              Duration.ofNanos(110),
              Duration.ofNanos(10),
              new Timestamp(0, 0),
              () -> {},
              () -> {}),
          new HoldClock(new TestClock(), HoldTimes.ANY));

  @Actor
  public void first(ZZ_Result result) {
    result.r1 = phase.release() == null;
  }

  @Actor
  public void second(ZZ_Result result) {
    result.r2 = phase.release() == null;
  }
}
