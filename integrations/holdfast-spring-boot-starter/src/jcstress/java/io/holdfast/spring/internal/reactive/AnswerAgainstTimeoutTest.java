package io.holdfast.spring.internal.reactive;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that an answer does not restore the long wait while another check times out. */
@JCStressTest
@Outcome(id = "100", expect = ACCEPTABLE, desc = "the short wait")
@Outcome(expect = FORBIDDEN, desc = "the timeout was forgotten")
@State
public class AnswerAgainstTimeoutTest {
  private final AnswerWait answers = new AnswerWait(() -> Long.MAX_VALUE);

  @Actor
  public void answer() {
    answers.ended(true);
  }

  @Actor
  public void timeOut() {
    answers.ended(false);
  }

  @Arbiter
  public void nextWait(I_Result result) {
    result.r1 = (int) answers.next().toMillis();
  }
}
