package io.holdfast.raft.internal.apply;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IZ_Result;

/**
 * Tests that a read beside two steps, of which the first throws, completes and sees only whole
 * steps.
 */
@JCStressTest
@Outcome(
    id = {"0, true", "2, true", "4, true"},
    expect = ACCEPTABLE,
    desc = "read between two steps")
@Outcome(expect = FORBIDDEN, desc = "the read hangs, or sees a partial step")
@State
public class ApplyLockStressTest {
  private final ApplyLock turn = new ApplyLock();
  private int value;
  private volatile CompletableFuture<Integer> look;

  @Actor
  public void apply() {
    try {
      turn.apply(() -> {
        value++;
        value++;
        throw new IllegalStateException("step failed");
      });
    } catch (IllegalStateException expected) {
      turn.apply(() -> {
        value++;
        return value++;
      });
    }
  }

  @Actor
  public void look() {
    look = turn.query(() -> value);
  }

  @Arbiter
  public void check(IZ_Result result) {
    result.r1 = look.getNow(-1);
    result.r2 = look.isDone();
  }
}
