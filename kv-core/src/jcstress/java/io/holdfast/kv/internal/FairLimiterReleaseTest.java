package io.holdfast.kv.internal;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** A task is submitted while the only permit is released. */
@JCStressTest
@Outcome(id = "12", expect = Expect.ACCEPTABLE, desc = "both tasks ran once, in FIFO order")
@Outcome(expect = Expect.FORBIDDEN, desc = "a task was lost, repeated or overtaken")
@State
public class FairLimiterReleaseTest {
  private final FairLimiter limiter = new FairLimiter(1);
  private final FairLimiter.Permit held = limiter.submit("key", permit -> {});
  private int order;

  @Actor
  public void submit() {
    limiter.submit("key", permit -> run(1, permit));
    limiter.submit("key", permit -> run(2, permit));
  }

  @Actor
  public void release() {
    held.release();
  }

  @Arbiter
  public void outcome(I_Result result) {
    result.r1 = order;
  }

  private void run(int number, FairLimiter.Permit permit) {
    order = order * 10 + number;
    permit.release();
  }
}
