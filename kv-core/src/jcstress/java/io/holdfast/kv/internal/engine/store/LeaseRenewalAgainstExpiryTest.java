package io.holdfast.kv.internal.engine.store;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/**
 * Claim: a renewal that races with expiry either keeps the lease and the key it owns, or is refused
 * and both are gone.
 */
@JCStressTest
@Outcome(id = "3, renewed, held", expect = ACCEPTABLE, desc = "renewed in time")
@Outcome(id = "refused, absent, absent", expect = ACCEPTABLE, desc = "expired first")
@Outcome(expect = FORBIDDEN, desc = "a renewed lease expired, or an expired one came back")
@State
public class LeaseRenewalAgainstExpiryTest {
  private static final Duration TTL = Duration.ofMillis(200);

  private final ManualTime time = new ManualTime();
  private final Bucket bucket = Races.newBucket(time);
  private final long revision =
      Races.join(bucket.createAsync("lease", Bytes.EMPTY, WriteOptions.DEFAULT.ttl(TTL)));

  public LeaseRenewalAgainstExpiryTest() {
    var owned = WriteOptions.DEFAULT.ownedBy(new LeaseRef("lease", revision));
    Races.join(bucket.createAsync("lock", Bytes.utf8("held"), owned));
    time.advance(TTL.minusMillis(1));
  }

  @Actor
  public void renew(LLL_Result result) {
    result.r1 =
        Races.outcome(
            bucket.updateAsync(
                "lease", Bytes.utf8("renewed"), revision, WriteOptions.DEFAULT.ttl(TTL)),
            WrongRevisionException.class);
  }

  @Actor
  public void expire() {
    time.advance(TTL.dividedBy(2));
  }

  @Arbiter
  public void stored(LLL_Result result) {
    result.r2 = Races.value(bucket, "lease");
    result.r3 = Races.value(bucket, "lock");
  }
}
