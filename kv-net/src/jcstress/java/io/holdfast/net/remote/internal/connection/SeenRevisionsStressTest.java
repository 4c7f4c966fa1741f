package io.holdfast.net.remote.internal.connection;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that the highest of two revisions is kept, and that two findings cause one report. */
@JCStressTest
@Outcome(id = "9, 1", expect = ACCEPTABLE, desc = "the highest revision, and one report")
@Outcome(expect = FORBIDDEN, desc = "a lower revision, or not one report")
@State
public class SeenRevisionsStressTest {
  private static final StoreId STORE = new StoreId("a", "d");

  private final AtomicInteger reports = new AtomicInteger();
  private final SeenRevisions seen = new SeenRevisions(STORE, reports::incrementAndGet);

  @Actor
  public void first() {
    seen.saw("A", 1, 9);
    seen.foundBehind(STORE, "A");
  }

  @Actor
  public void second() {
    seen.saw("A", 1, 8);
    seen.foundBehind(STORE, "A");
  }

  @Arbiter
  public void check(II_Result result) {
    result.r1 = (int) seen.latest(1).get(0).revision();
    result.r2 = reports.get();
  }
}
