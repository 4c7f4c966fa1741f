package io.holdfast.locks;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** A renewal never revives a lease that is being revoked, and both calls complete. */
@JCStressTest
@Outcome(id = "done, done, ended", expect = Expect.ACCEPTABLE, desc = "renewed, then revoked")
@Outcome(id = "gone, done, ended", expect = Expect.ACCEPTABLE, desc = "revoked first")
@Outcome(expect = Expect.FORBIDDEN, desc = "the lease is alive, or a call is pending")
@State
public class RenewAgainstRevokeTest {
  private final LeaseFixture fixture = new LeaseFixture();
  private final Lease lease = fixture.client(1).grantAsync(LeaseFixture.TTL).join();
  private volatile CompletableFuture<Void> renewed;
  private volatile CompletableFuture<Void> revoked;

  @Actor
  public void renew() {
    renewed = lease.renewAsync();
  }

  @Actor
  public void revoke() {
    revoked = lease.revokeAsync();
  }

  @Arbiter
  public void outcome(LLL_Result result) {
    result.r1 = LeaseFixture.outcome(renewed);
    result.r2 = LeaseFixture.outcome(revoked);
    result.r3 = lease.safeFor().isZero() && fixture.keys() == 0 ? "ended" : "alive";
  }
}
