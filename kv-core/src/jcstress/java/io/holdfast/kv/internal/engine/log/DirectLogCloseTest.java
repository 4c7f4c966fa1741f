package io.holdfast.kv.internal.engine.log;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome.Removed;
import io.holdfast.kv.time.InlineScheduler;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LI_Result;

/**
 * Tests that each command gets a correct result while a {@link DirectLog} closes (guarantee G6).
 */
@JCStressTest
@Outcome(
    id = "applied, 1",
    expect = ACCEPTABLE,
    desc = "applied before the close, and acknowledged")
@Outcome(id = "refused, 0", expect = ACCEPTABLE, desc = "refused after the close, and not applied")
@Outcome(expect = FORBIDDEN, desc = "no reply, or a reply that contradicts the state")
@State
public class DirectLogCloseTest {
  private final CountingState state = new CountingState();
  private final DirectLog log = DirectLog.open(state, new InlineScheduler());
  private CompletableFuture<io.holdfast.kv.internal.engine.command.Outcome> answer =
      new CompletableFuture<>();

  @Actor
  public void submit() {
    answer = log.submit(new Command.DeleteBucket("b"));
  }

  @Actor
  public void close() {
    log.close();
  }

  @Arbiter
  public void read(LI_Result result) {
    result.r1 =
        !answer.isDone()
            ? "never answered"
            : answer.isCompletedExceptionally()
                ? "refused"
                : answer.join() instanceof Removed ? "applied" : "answered nonsense";
    result.r2 = state.applied;
  }
}
