package io.holdfast.locks;

import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.ReleasedLocks;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** A holder releases while the transaction that keeps its lock ends: the next holder gets it. */
@JCStressTest
@Outcome(id = "holds", expect = Expect.ACCEPTABLE, desc = "one of them has released the lock")
@Outcome(expect = Expect.FORBIDDEN, desc = "each has left the release to the other")
@State
public class ReleaseAgainstCommitTest {
  private final TwoClients clients = new TwoClients();
  private final HeldLock hold =
      (HeldLock) clients.first.mutex("lock").acquireAsync(TwoClients.TIMEOUT).join();
  private final CompletableFuture<MutexHandle> next =
      clients.second.mutex("lock").acquireAsync(TwoClients.TIMEOUT);
  private final Object transaction = new Object();

  public ReleaseAgainstCommitTest() {
    hold.deferred().addKeeper(transaction, new ReleasedLocks());
  }

  @Actor
  public void holder() {
    var _ = hold.releaseAsync();
  }

  @Actor
  public void commit() {
    if (hold.deferred().removeKeeper(transaction)) {
      var _ = hold.releaseAsync();
    }
  }

  @Arbiter
  public void check(L_Result result) {
    result.r1 = TwoClients.state(next);
  }
}
