package io.holdfast.kv.internal.engine.store;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/** Claim: a keep-alive that races with the deletion of its lease never brings it back. */
@JCStressTest
@Outcome(id = "renewed, absent absent", expect = ACCEPTABLE, desc = "renewed, then deleted")
@Outcome(id = "refused, absent absent", expect = ACCEPTABLE, desc = "deleted first")
@Outcome(expect = FORBIDDEN, desc = "the lease or its lock outlived the deletion")
@State
public class KeepAliveAgainstRevocationTest {
  private final KeptLease lease = new KeptLease();

  @Actor
  public void keepAlive(LL_Result result) {
    result.r1 = lease.keepAlive();
  }

  @Actor
  public void revoke() {
    Races.join(lease.bucket.deleteAsync("lease"));
  }

  @Arbiter
  public void stored(LL_Result result) {
    result.r2 = lease.stored();
  }
}
