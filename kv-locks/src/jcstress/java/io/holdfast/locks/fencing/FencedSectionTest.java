package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that the later of two concurrent holders' writes remains. */
@JCStressTest
@Outcome(id = "2", expect = Expect.ACCEPTABLE, desc = "the later holder's write stays")
@Outcome(expect = Expect.FORBIDDEN, desc = "the later holder's write is lost")
@State
public class FencedSectionTest {
  private final FenceGuard guard = new FenceGuard("resource");
  private int value;

  @Actor
  public void earlier() {
    write(new FencingToken(1, 1), 1);
  }

  @Actor
  public void later() {
    write(new FencingToken(1, 2), 2);
  }

  private void write(FencingToken token, int written) {
    try {
      guard.call(token, () -> value = written);
    } catch (StaleTokenException refused) {
      // The later holder arrived first.
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts actors", e);
    }
  }

  @Arbiter
  public void check(I_Result result) {
    result.r1 = value;
  }
}
