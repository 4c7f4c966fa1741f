package io.holdfast.spring.internal.reactive;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;
import reactor.core.Disposable;
import reactor.core.publisher.Sinks;

/** The caller cancels a transaction while the work of another inside it ends. */
@JCStressTest
@Outcome(
    id = {
      "begin outer, begin inner, commit inner, commit outer",
      "begin outer, begin inner, commit inner, roll back outer",
      "begin outer, begin inner, roll back inner, roll back outer"
    },
    expect = Expect.ACCEPTABLE,
    desc = "both end, the inner one first")
@Outcome(expect = Expect.FORBIDDEN, desc = "a transaction stays open, or half of the work commits")
@State
public class CancelAgainstInnerEndTest {
  private final TransactionFixture fixture = new TransactionFixture();
  private final Sinks.Empty<Void> statement = Sinks.empty();
  private final Disposable caller = fixture.startOuter(fixture.inner(statement.asMono()));

  @Actor
  public void endInner() {
    statement.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST);
  }

  @Actor
  public void cancel() {
    caller.dispose();
  }

  @Arbiter
  public void report(L_Result result) {
    result.r1 = fixture.steps();
  }
}
