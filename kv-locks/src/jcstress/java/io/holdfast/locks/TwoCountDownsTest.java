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
import org.openjdk.jcstress.infra.results.IZ_Result;

/** Tests that two concurrent count-downs both count, and wake the waiter. */
@JCStressTest
@Outcome(id = "0, true", expect = Expect.ACCEPTABLE, desc = "both have counted")
@Outcome(expect = Expect.FORBIDDEN, desc = "a count-down was lost, or the waiter was not woken")
@State
public class TwoCountDownsTest {
  private final CallingThreads threads = new CallingThreads();
  private final Latch latch =
      Locks.on(
              InMemoryStore.open(threads), LocksOptions.on(threads).random(new SplittableRandom(1)))
          .latch("a", 2);
  private final CompletableFuture<Boolean> waiting = latch.awaitAsync(Duration.ofSeconds(1));

  @Actor
  public void first() {
    var _ = latch.countDownAsync();
  }

  @Actor
  public void second() {
    var _ = latch.countDownAsync();
  }

  @Arbiter
  public void outcome(IZ_Result result) {
    result.r1 = latch.countAsync().getNow(-1);
    result.r2 = waiting.getNow(false);
  }
}
