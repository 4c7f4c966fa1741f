package io.holdfast.locks.internal.session;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/**
 * The same with the look before the promise is there to be found: when the end comes between the
 * two, nobody tells the caller.
 */
@JCStressTest
@Outcome(id = "told", expect = Expect.ACCEPTABLE, desc = "came before or after the end")
@Outcome(expect = Expect.FORBIDDEN, desc = "waits for ever")
@State
public class PendingFuturesBrokenTest {
  private final List<CompletableFuture<String>> open = new CopyOnWriteArrayList<>();
  private final CompletableFuture<String> promise = new CompletableFuture<>();
  private volatile boolean ended;

  @Actor
  public void make() {
    if (ended) {
      promise.complete("told");
    }
    open.add(promise);
  }

  @Actor
  public void end() {
    ended = true;
    open.forEach(each -> each.complete("told"));
  }

  @Arbiter
  public void outcome(L_Result result) {
    result.r1 = promise.getNow("waits");
  }
}
