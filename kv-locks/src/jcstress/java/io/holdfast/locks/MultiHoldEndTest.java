package io.holdfast.locks;

import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LZ_Result;

/**
 * Tests that releasing a multi-lock while its client closes notifies of no loss that the release
 * does not report.
 */
@JCStressTest
@Outcome(id = "RELEASED, false", expect = Expect.ACCEPTABLE, desc = "released first")
@Outcome(id = "LOST, true", expect = Expect.ACCEPTABLE, desc = "closed first")
@Outcome(id = "LOST, false", expect = Expect.ACCEPTABLE, desc = "the release noticed the loss")
@Outcome(expect = Expect.FORBIDDEN, desc = "still held, or a false loss was reported")
@State
public class MultiHoldEndTest {
  private final CallingThreads threads = new CallingThreads();
  private final Locks locks =
      Locks.on(
          InMemoryStore.open(threads), LocksOptions.on(threads).random(new SplittableRandom(1)));
  private final MultiHold held =
      locks.multiLock("a", "b").acquireAsync(Duration.ofSeconds(1)).join();

  private volatile CompletableFuture<ReleaseOutcome> released;

  @Actor
  public void release() {
    released = held.releaseAsync();
  }

  @Actor
  public void close() {
    var _ = locks.closeAsync();
  }

  @Arbiter
  public void outcome(LZ_Result result) {
    result.r1 = released.isDone() ? released.join() : "not released";
    result.r2 = held.lost().toCompletableFuture().isDone();
  }
}
