package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** A key that is attached while its lease expires never outlives the lease. */
@JCStressTest
@Outcome(id = "done, 0, 1", expect = Expect.ACCEPTABLE, desc = "attached, then removed")
@Outcome(id = "gone, 0, 1", expect = Expect.ACCEPTABLE, desc = "expired first")
@Outcome(expect = Expect.FORBIDDEN, desc = "a key is left, or the loss was not reported once")
@State
public class AttachAgainstExpiryTest {
  private final LeaseFixture fixture = new LeaseFixture();
  private final Lease lease = fixture.client(1).grantAsync(LeaseFixture.TTL).join();
  private final AtomicInteger losses = new AtomicInteger();
  private volatile CompletableFuture<Long> attached;

  @Actor
  public void attach() {
    attached = lease.putAsync("key", Bytes.EMPTY);
    lease.onLost(reason -> losses.incrementAndGet());
  }

  @Actor
  public void expire() {
    fixture.advance(LeaseFixture.TTL.multipliedBy(2));
  }

  @Arbiter
  public void outcome(LLL_Result result) {
    fixture.advance(LeaseFixture.TTL);
    result.r1 = LeaseFixture.outcome(attached);
    result.r2 = fixture.keys();
    result.r3 = losses.get();
  }
}
