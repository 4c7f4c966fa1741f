package io.holdfast.spring.internal.reactive;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The caller cancels a transaction while another begins inside it. */
@JCStressTest
@Outcome(id = "begin outer, roll back outer", expect = Expect.ACCEPTABLE, desc = "never began")
@Outcome(
    id = "begin outer, begin inner, roll back inner, roll back outer",
    expect = Expect.ACCEPTABLE,
    desc = "rolled back first")
@Outcome(expect = Expect.FORBIDDEN, desc = "a transaction stays open or ends out of order")
@State
public class CancelAgainstInnerBeginTest {
  private final TransactionFixture fixture = new TransactionFixture();
  private final Sinks.Empty<Void> statement = Sinks.empty();
  private final Disposable caller =
      fixture.startOuter(statement.asMono().then(fixture.inner(Mono.never())));

  @Actor
  public void beginInner() {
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
