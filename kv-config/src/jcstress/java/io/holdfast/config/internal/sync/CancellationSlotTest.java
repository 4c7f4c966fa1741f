package io.holdfast.config.internal.sync;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/** Tests that an operation which begins while its view closes is cancelled. */
@JCStressTest
@Outcome(id = "true", expect = ACCEPTABLE, desc = "the watch was cancelled")
@Outcome(expect = FORBIDDEN, desc = "the watch outlives its closed view")
@State
public class CancellationSlotTest {
  private final CancellationSlot running = new CancellationSlot();
  private volatile boolean ended;

  @Actor
  public void begin() {
    running.replace(() -> ended = true);
  }

  @Actor
  public void close() {
    running.close();
  }

  @Arbiter
  public void look(Z_Result result) {
    result.r1 = ended;
  }
}
