package io.holdfast.kv.internal.engine.store;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/**
 * Claim: a keep-alive that races with expiry either keeps the lease and its lock, or is refused.
 */
@JCStressTest
@Outcome(id = "renewed, alive held", expect = ACCEPTABLE, desc = "renewed in time")
@Outcome(id = "refused, absent absent", expect = ACCEPTABLE, desc = "expired first")
@Outcome(expect = FORBIDDEN, desc = "a renewed lease expired, or an expired one came back")
@State
public class KeepAliveAgainstExpiryTest {
  private final KeptLease lease = new KeptLease();

  @Actor
  public void keepAlive(LL_Result result) {
    result.r1 = lease.keepAlive();
  }

  @Actor
  public void expire() {
    lease.time.advance(KeptLease.TTL.dividedBy(2));
  }

  @Arbiter
  public void stored(LL_Result result) {
    result.r2 = lease.stored();
  }
}
