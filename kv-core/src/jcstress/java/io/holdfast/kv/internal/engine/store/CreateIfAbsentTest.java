package io.holdfast.kv.internal.engine.store;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.time.InlineScheduler;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** Claim: exactly one of two concurrent creates of a key succeeds. */
@JCStressTest
@Outcome(id = "1, refused, a", expect = ACCEPTABLE, desc = "the first won")
@Outcome(id = "refused, 1, b", expect = ACCEPTABLE, desc = "the second won")
@Outcome(expect = FORBIDDEN, desc = "both or neither succeeded, or the loser's write is stored")
@State
public class CreateIfAbsentTest {
  private final Bucket bucket = Races.newBucket(new InlineScheduler());

  @Actor
  public void first(LLL_Result result) {
    result.r1 =
        Races.outcome(bucket.createAsync("k", Bytes.utf8("a")), AlreadyExistsException.class);
  }

  @Actor
  public void second(LLL_Result result) {
    result.r2 =
        Races.outcome(bucket.createAsync("k", Bytes.utf8("b")), AlreadyExistsException.class);
  }

  @Arbiter
  public void stored(LLL_Result result) {
    result.r3 = Races.value(bucket, "k");
  }
}
