package io.holdfast.locks.internal.hold;

import io.holdfast.locks.HoldState;
import io.holdfast.simulation.support.CallingThreads;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** Tests that a listener which is added as the hold ends is notified of the end once. */
@JCStressTest
@Outcome(id = " Held Released", expect = Expect.ACCEPTABLE, desc = "registered before the end")
@Outcome(id = " Released", expect = Expect.ACCEPTABLE, desc = "registered after the end")
@Outcome(expect = Expect.FORBIDDEN, desc = "the final state was missed, repeated or reordered")
@State
public class StateCallbacksTest {
  private final CallingThreads threads = new CallingThreads();
  private final StateCallbacks callbacks = new StateCallbacks("lock", threads, threads);
  private final StringBuffer heard = new StringBuffer();

  @Actor
  public void end() {
    callbacks.publish(new HoldState.Released());
    callbacks.publish(new HoldState.Held());
  }

  @Actor
  public void listen() {
    callbacks.onState(now -> heard.append(' ').append(now.getClass().getSimpleName()));
  }

  @Arbiter
  public void check(L_Result result) {
    result.r1 = heard.toString();
  }
}
