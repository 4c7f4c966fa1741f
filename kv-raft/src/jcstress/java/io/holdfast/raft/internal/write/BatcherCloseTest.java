package io.holdfast.raft.internal.write;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.engine.command.Outcome;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome.Outcomes;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that every command gets its own result while the batcher stops. */
@JCStressTest
@Outcomes({
  @org.openjdk.jcstress.annotations.Outcome(
      id = "1, 1",
      expect = ACCEPTABLE,
      desc = "both before the stop"),
  @org.openjdk.jcstress.annotations.Outcome(
      id = "1, 2",
      expect = ACCEPTABLE,
      desc = "the stop came between"),
  @org.openjdk.jcstress.annotations.Outcome(
      id = "2, 1",
      expect = ACCEPTABLE,
      desc = "the stop came between"),
  @org.openjdk.jcstress.annotations.Outcome(
      id = "2, 2",
      expect = ACCEPTABLE,
      desc = "both after the stop"),
  @org.openjdk.jcstress.annotations.Outcome(
      expect = FORBIDDEN,
      desc = "no reply, or another command's reply")
})
@State
public class BatcherCloseTest {
  private final Batcher batcher =
      new Batcher(
          BatcherActors.LIMITS, BatcherActors.WAIT_LIMIT, null, false, () -> true, this::answer);
  private volatile CompletableFuture<Outcome> first;
  private volatile CompletableFuture<Outcome> second;

  public BatcherCloseTest() {
    batcher.dispatchIn(1);
  }

  private void answer(Batch batch) {
    batcher.committed(batch);
    batcher.applied(batch, BatcherActors.outcomes(batch));
  }

  @Actor
  public void submitFirst() {
    first = batcher.submit(BatcherActors.command(1));
  }

  @Actor
  public void submitSecondAndStop() {
    second = batcher.submit(BatcherActors.command(2));
    batcher.stop(BatcherActors.CLOSED).run();
  }

  @Arbiter
  public void check(II_Result result) {
    result.r1 = BatcherActors.kind(first, 1);
    result.r2 = BatcherActors.kind(second, 2);
  }
}
