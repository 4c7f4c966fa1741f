package io.holdfast.spring.internal.method;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** The first leader-only call begins while its instance is elected. */
@JCStressTest
@Outcome(id = "true, true", expect = Expect.ACCEPTABLE, desc = "the call runs")
@Outcome(expect = Expect.FORBIDDEN, desc = "the call is skipped, or waits for its timeout")
@State
public class FirstCallAgainstElectionTest {
  private volatile boolean leads;
  private final Participation participation =
      new Participation(() -> null, () -> leads, wait -> {});
  private CompletableFuture<Boolean> runs;

  public FirstCallAgainstElectionTest() {
    participation.start(Participation.State.JOINED_AND_FIRST_CALL_WAITS);
  }

  @Actor
  public void call() {
    runs = participation.beginCall().thenApply(decided -> leads);
  }

  @Actor
  public void elect() {
    leads = true;
    participation.elected();
  }

  @Arbiter
  public void outcome(ZZ_Result result) {
    result.r1 = runs.isDone();
    result.r2 = runs.getNow(false);
  }
}
