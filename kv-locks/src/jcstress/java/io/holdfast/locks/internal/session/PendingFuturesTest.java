package io.holdfast.locks.internal.session;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** Tests that a caller who begins to wait while the client closes is always notified. */
@JCStressTest
@Outcome(
    id = "IndeterminateException",
    expect = Expect.ACCEPTABLE,
    desc = "registered before the end")
@Outcome(id = "UnavailableException", expect = Expect.ACCEPTABLE, desc = "registered after the end")
@Outcome(expect = Expect.FORBIDDEN, desc = "the future never completes")
@State
public class PendingFuturesTest {
  private final PendingFutures promises = new PendingFutures();
  private volatile CompletableFuture<String> promise;

  @Actor
  public void make() {
    promise = promises.create();
  }

  @Actor
  public void end() {
    promises.end();
  }

  @Arbiter
  public void outcome(L_Result result) {
    result.r1 = promise.handle((value, error) -> error.getClass().getSimpleName()).getNow("waits");
  }
}
