package io.holdfast.net.remote.internal.connection;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Tests that a late answer neither hides a slow login nor undoes a prompt answer. */
@JCStressTest
@Outcome(id = "true, false", expect = ACCEPTABLE, desc = "as if one came after the other")
@Outcome(expect = FORBIDDEN, desc = "the late answer has overwritten the other observation")
@State
public class SlownessStressTest {
  private static final Duration LATE = Duration.ofSeconds(1);

  private final Slowness withLogin;
  private final Slowness withPromptAnswer;

  public SlownessStressTest() {
    var time = new VirtualScheduler(1);
    withLogin = new Slowness(time.clock(), Duration.ofSeconds(5));
    withPromptAnswer = new Slowness(time.clock(), Duration.ofSeconds(5));
    withLogin.answered(LATE.toNanos());
    withPromptAnswer.answered(LATE.toNanos());
    time.advance(LATE);
  }

  @Actor
  public void answerLate() {
    withLogin.answered(LATE.toNanos());
    withPromptAnswer.answered(LATE.toNanos());
  }

  @Actor
  public void logInSlowlyAndAnswerPromptly() {
    withLogin.loggedIn(LATE, false);
    withPromptAnswer.answered(0);
  }

  @Arbiter
  public void check(ZZ_Result result) {
    result.r1 = !withLogin.loginPause().isZero();
    result.r2 = withPromptAnswer.isSlow();
  }
}
