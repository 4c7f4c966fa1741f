package io.holdfast.kv.internal.engine.store;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.time.InlineScheduler;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** Claim: of an update and a delete that expect the same revision, exactly one succeeds. */
@JCStressTest
@Outcome(id = "2, refused, a", expect = ACCEPTABLE, desc = "the update won")
@Outcome(id = "refused, 2, absent", expect = ACCEPTABLE, desc = "the delete won")
@Outcome(expect = FORBIDDEN, desc = "both or neither succeeded, or the loser's write is stored")
@State
public class UpdateIfRevisionAgainstDeleteTest {
  private final Bucket bucket = Races.newBucket(new InlineScheduler());
  private final long revision = Races.join(bucket.putAsync("k", Bytes.utf8("old")));

  @Actor
  public void update(LLL_Result result) {
    result.r1 =
        Races.outcome(
            bucket.updateAsync("k", Bytes.utf8("a"), revision), WrongRevisionException.class);
  }

  @Actor
  public void delete(LLL_Result result) {
    result.r2 = Races.outcome(bucket.deleteAsync("k", revision), WrongRevisionException.class);
  }

  @Arbiter
  public void stored(LLL_Result result) {
    result.r3 = Races.value(bucket, "k");
  }
}
