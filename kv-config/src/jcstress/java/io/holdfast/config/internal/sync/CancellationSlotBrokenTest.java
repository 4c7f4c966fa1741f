package io.holdfast.config.internal.sync;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/** The same with fields that are not volatile: each side may look before its own write is seen. */
@JCStressTest
@Outcome(id = "true", expect = ACCEPTABLE, desc = "it was ended")
@Outcome(expect = FORBIDDEN, desc = "the watch of a closed view goes on")
@State
public class CancellationSlotBrokenTest {
  private boolean begun;
  private boolean closed;
  private volatile boolean ended;

  @Actor
  public void begin() {
    begun = true;
    if (closed) {
      ended = true;
    }
  }

  @Actor
  public void close() {
    closed = true;
    if (begun) {
      ended = true;
    }
  }

  @Arbiter
  public void look(Z_Result result) {
    result.r1 = ended;
  }
}
