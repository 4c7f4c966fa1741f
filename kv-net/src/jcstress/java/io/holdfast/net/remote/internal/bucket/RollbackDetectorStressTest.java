package io.holdfast.net.remote.internal.bucket;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that two writes to a reverted store cause one report. */
@JCStressTest
@Outcome(id = "1", expect = ACCEPTABLE, desc = "one report")
@Outcome(expect = FORBIDDEN, desc = "none, or two")
@State
public class RollbackDetectorStressTest {
  private final AtomicInteger reports = new AtomicInteger();
  private final RollbackDetector detector = new RollbackDetector(text -> reports.incrementAndGet());

  public RollbackDetectorStressTest() {
    detector.begin("A").acknowledged(1, 9, 1);
    detector.begin("B").acknowledged(1, 9, 1);
  }

  @Actor
  public void first() {
    detector.begin("A").acknowledged(1, 2, 1);
  }

  @Actor
  public void second() {
    detector.begin("B").acknowledged(1, 2, 1);
  }

  @Arbiter
  public void check(I_Result result) {
    result.r1 = reports.get();
  }
}
