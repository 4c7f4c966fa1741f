package io.holdfast.raft.internal.engine.jraft;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Two reads begin to wait while the first one's entry is applied. */
@JCStressTest
@Outcome(id = "true, false", expect = ACCEPTABLE, desc = "only the applied index was released")
@Outcome(expect = FORBIDDEN, desc = "a wakeup was lost, or came early")
@State
public class ApplyWaitsStressTest {
  private final ApplyWaits waits = new ApplyWaits();
  private CompletableFuture<Void> first = new CompletableFuture<>();
  private CompletableFuture<Void> second = new CompletableFuture<>();

  @Actor
  public void read() {
    first = waits.await(1);
    second = waits.await(2);
  }

  @Actor
  public void apply() {
    waits.applied(1);
  }

  @Arbiter
  public void check(ZZ_Result result) {
    result.r1 = first.isDone();
    result.r2 = second.isDone();
  }
}
