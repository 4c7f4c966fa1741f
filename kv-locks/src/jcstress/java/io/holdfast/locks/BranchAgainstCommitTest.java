package io.holdfast.locks;

import io.holdfast.locks.internal.hold.CallerTransactions;
import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.ReleasedLocks;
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
  private record Caller(ReleasedLocks pipeline, List<?> ofThread) {}

  private static final ScopedValue<Caller> CALLER = ScopedValue.newInstance();

  static {
    DeferredRelease.install(
        new CallerTransactions() {
          @Override
          public ReleasedLocks released() {
            return CALLER.isBound() ? CALLER.get().pipeline() : null;
          }

          @Override
          public List<?> ofThread() {
            return CALLER.isBound() ? CALLER.get().ofThread() : List.of();
          }

          @Override
          public void keep(DeferredRelease release) {
            ofThread().forEach(transaction -> release.addKeeper(transaction, released()));
          }
        });
  }

  private final Mutex mutex = new TwoClients().first.mutex("lock");
  private final HeldLock hold = (HeldLock) mutex.acquireAsync(TwoClients.TIMEOUT).join();
  private final ReleasedLocks pipeline = new ReleasedLocks();
  private volatile boolean committed;
  private CompletableFuture<String> granted;

  public BranchAgainstCommitTest() {
    hold.deferred().addKeeper(pipeline, pipeline);
  }

  @Actor
  public void thread() {
    var transaction = new Object();
    ScopedValue.where(CALLER, new Caller(pipeline, List.of(transaction))).run(hold::close);
    committed = true;
    hold.deferred().removeKeeper(transaction);
  }

  @Actor
  public void branch() {
    granted =
        ScopedValue.where(CALLER, new Caller(pipeline, List.of()))
            .call(() -> mutex.acquireAsync(TwoClients.TIMEOUT))
            .thenApply(_ -> committed ? "after the commit" : "before the commit");
  }

  @Arbiter
  public void check(L_Result result) {
    result.r1 = granted.getNow("waits");
  }
}
