package io.holdfast.net.connection;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.net.connection.internal.LogRate;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;

/** Tests that of two concurrent violations one is logged and the other is counted once. */
@JCStressTest
@Outcome(
    id = "1, 0, 1",
    expect = ACCEPTABLE,
    desc = "the suppressed violation is counted in the next log line")
@Outcome(
    id = "1, 1, 0",
    expect = ACCEPTABLE,
    desc = "the suppressed violation is counted in this log line")
@Outcome(expect = FORBIDDEN, desc = "both or neither logged, or miscounted")
@State
public class ViolationTurnTest {
  private final LogRate log = new LogRate();
  private volatile int first;
  private volatile int second;

  /** The number of suppressed lines that a line would report, plus one, or 0 for no line. */
  private int report() {
    return log.tryAcquire() ? 1 + log.drainSuppressed() : 0;
  }

  @Actor
  public void first() {
    first = report();
  }

  @Actor
  public void second() {
    second = report();
  }

  @Arbiter
  public void check(III_Result result) {
    result.r1 = Integer.signum(first) + Integer.signum(second);
    result.r2 = first + second - result.r1;
    result.r3 = log.drainSuppressed();
  }
}
