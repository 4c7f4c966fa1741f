package io.holdfast.kv.internal.logging;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;

/** Of two concurrent lines with the same new key, one is logged and the other is counted once. */
@JCStressTest
@Outcome(
    id = "1, 0, 1",
    expect = ACCEPTABLE,
    desc = "the suppressed line is counted in the next one")
@Outcome(id = "1, 1, 0", expect = ACCEPTABLE, desc = "the suppressed line is counted in this one")
@Outcome(expect = FORBIDDEN, desc = "both or neither logged, or miscounted")
@State
public class LogLimitRaceTest {
  private final LogLimit.PerKey limits = new LogLimit.PerKey(() -> LogLimit.oncePerSecond(() -> 0));
  private volatile int first;
  private volatile int second;

  /** The number of suppressed lines that a line would report, plus one, or 0 for no line. */
  private int report() {
    LogLimit limit = limits.of("key");
    return limit.tryAcquire() ? 1 + (int) limit.drainSuppressed() : 0;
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
    result.r3 = (int) limits.of("key").drainSuppressed();
  }
}
