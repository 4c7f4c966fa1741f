package io.holdfast.locks;

import io.holdfast.locks.internal.hold.HeldLock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/**
 * A branch of a pipeline asks for a lock while another thread releases it in a transaction of its
 * own, and commits. The pipeline's transaction keeps the lock throughout.
 */
@JCStressTest
@Outcome(id = "after the commit", expect = Expect.ACCEPTABLE, desc = "the branch sees the writes")
@Outcome(id = "before the commit", expect = Expect.FORBIDDEN, desc = "the branch misses the writes")
@Outcome(expect = Expect.FORBIDDEN, desc = "the branch waits for its own transaction")
@State
public class BranchAgainstCommitTest {
  private final Mutex mutex = new TwoClients().first.mutex("lock");
  private final HeldLock hold = (HeldLock) mutex.acquireAsync(TwoClients.TIMEOUT).join();
  private final Pipeline pipeline = new Pipeline(hold);
  private volatile boolean committed;
  private CompletableFuture<String> granted;

  @Actor
  public void thread() {
    var transaction = new Object();
    var _ = pipeline.call(List.of(transaction), hold::releaseAsync);
    committed = true;
    hold.deferred().removeKeeper(transaction);
  }

  @Actor
  public void branch() {
    granted =
        pipeline
            .call(List.of(), () -> mutex.acquireAsync(TwoClients.TIMEOUT))
            .thenApply(_ -> committed ? "after the commit" : "before the commit");
  }

  @Arbiter
  public void check(L_Result result) {
    result.r1 = granted.getNow("waits");
  }
}
