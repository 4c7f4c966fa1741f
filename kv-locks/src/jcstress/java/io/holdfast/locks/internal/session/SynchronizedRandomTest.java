package io.holdfast.locks.internal.session;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.JJ_Result;

/** Tests that two clients which share a random generator get different numbers. */
@JCStressTest
@Outcome(id = "1, 2", expect = Expect.ACCEPTABLE, desc = "the first client drew first")
@Outcome(id = "2, 1", expect = Expect.ACCEPTABLE, desc = "the second client drew first")
@Outcome(expect = Expect.FORBIDDEN, desc = "both have the same number")
@State
public class SynchronizedRandomTest {
  private final SynchronizedRandom random = new SynchronizedRandom(this::next);
  private long drawn;

  private long next() {
    return ++drawn;
  }

  @Actor
  public void first(JJ_Result result) {
    result.r1 = random.nextLong();
  }

  @Actor
  public void second(JJ_Result result) {
    result.r2 = random.nextLong();
  }
}
