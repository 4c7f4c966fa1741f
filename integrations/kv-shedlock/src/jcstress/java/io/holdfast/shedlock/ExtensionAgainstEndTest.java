package io.holdfast.shedlock;

import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Tests extending a lock while it expires: either the task keeps it, or others can acquire it. */
@JCStressTest
@Outcome(id = "true, false", expect = Expect.ACCEPTABLE, desc = "extended in time")
@Outcome(id = "false, true", expect = Expect.ACCEPTABLE, desc = "ended first")
@Outcome(expect = Expect.FORBIDDEN, desc = "extended and ended, or neither")
@State
@SuppressWarnings("this-escape") // jcstress may subclass a test, but overrides nothing.
public class ExtensionAgainstEndTest implements Clock, Scheduler {
  private volatile long nanos;
  private boolean ended;
  private final TimeLimit limit = TimeLimit.begin(this, Duration.ofNanos(10), () -> ended = true);

  @Actor
  public void extend(ZZ_Result result) {
    result.r1 = limit.restart(Duration.ofNanos(100));
  }

  @Actor
  public void end(ZZ_Result result) {
    nanos = 10;
    limit.expireIfDue();
    result.r2 = ended;
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public Instant wallTime() {
    return Instant.EPOCH;
  }

  @Override
  public Clock clock() {
    return this;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  /** The actor is the timer. */
  @Override
  public Cancellation schedule(Duration delay, Runnable task) {
    return () -> {};
  }
}
