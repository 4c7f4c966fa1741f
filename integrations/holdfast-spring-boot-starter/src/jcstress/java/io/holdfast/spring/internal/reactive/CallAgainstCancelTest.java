package io.holdfast.spring.internal.reactive;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** A locked method starts while its transaction is cancelled: it is refused, or waited for. */
@JCStressTest
@Outcome(id = "true, false", expect = Expect.ACCEPTABLE, desc = "the cancellation waits")
@Outcome(id = "false, true", expect = Expect.ACCEPTABLE, desc = "the method does not start")
@Outcome(expect = Expect.FORBIDDEN, desc = "a running method is stopped, or nothing proceeds")
@State
public class CallAgainstCancelTest {
  private final RunningCalls calls = new RunningCalls();

  @Actor
  public void call(ZZ_Result result) {
    result.r1 = calls.tryEnter();
  }

  @Actor
  public void cancel(ZZ_Result result) {
    result.r2 = calls.close().isDone();
  }
}
