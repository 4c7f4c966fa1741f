package io.holdfast.locks.internal.session;

import io.holdfast.locks.TestClock;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/**
 * Tests that a hold which was reported as lost stays lost when a renewal races with the deadline.
 */
@JCStressTest
@Outcome(id = "true, true", expect = Expect.ACCEPTABLE, desc = "confirmed in time")
@Outcome(id = "false, false", expect = Expect.ACCEPTABLE, desc = "too late, and final")
@Outcome(id = "false, true", expect = Expect.FORBIDDEN, desc = "lost, and then held again")
@Outcome(id = "true, false", expect = Expect.FORBIDDEN, desc = "held past its deadline")
@State
public class LeaseValidityFinalityTest {
  private final TestClock clock = new TestClock();
  private final LeaseValidity validity =
      new LeaseValidity(
          clock,
          Duration.ofNanos(110),
          Duration.ofNanos(10),
          new Timestamp(0, 0),
          () -> {},
          () -> {});

  @Actor
  public void renewal() {
    validity.confirm(new Timestamp(50, 50));
  }

  @Actor
  public void look(ZZ_Result result) {
    clock.moveTo(120);
    result.r1 = validity.held();
  }

  @Arbiter
  public void lookAgain(ZZ_Result result) {
    result.r2 = validity.held();
  }
}
