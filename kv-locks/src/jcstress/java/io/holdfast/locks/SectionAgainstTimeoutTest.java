package io.holdfast.locks;

import static io.holdfast.locks.TwoClients.TIMEOUT;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/** The caller of {@code whileHeldAsync} times out while the lock is being granted to it. */
@JCStressTest
@Outcome(id = "not started, holds", expect = Expect.ACCEPTABLE, desc = "withdrawn or unclaimed")
@Outcome(id = "running, holds", expect = Expect.ACCEPTABLE, desc = "granted first")
@Outcome(expect = Expect.FORBIDDEN, desc = "the lock is leaked, or the task runs without it")
@State
public class SectionAgainstTimeoutTest {
  private static final TimeoutException TIMED_OUT = new TimeoutException();

  private final TwoClients clients = new TwoClients();
  private final Hold blocker = clients.first.mutex("a").acquireAsync(TIMEOUT).join();
  private final CompletableFuture<Void> work = new CompletableFuture<>();
  private volatile boolean started;
  private final CompletableFuture<Void> section =
      clients
          .second
          .mutex("a")
          .whileHeldAsync(
              TIMEOUT,
              held -> {
                started = true;
                return work;
              });

  @Actor
  public void grant() {
    var _ = blocker.releaseAsync();
  }

  @Actor
  public void timeOut() {
    section.completeExceptionally(TIMED_OUT);
  }

  @Arbiter
  public void outcome(LL_Result result) {
    result.r1 = !started ? "not started" : work.isCancelled() ? "cancelled" : "running";
    if (started && clients.first.holderAsync("a").join().isEmpty()) {
      result.r1 = "running without the lock";
    }
    work.complete(null);
    result.r2 = TwoClients.state(clients.first.mutex("a").acquireAsync(TIMEOUT));
  }
}
