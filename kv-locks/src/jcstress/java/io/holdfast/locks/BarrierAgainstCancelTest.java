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
import org.openjdk.jcstress.infra.results.LL_Result;

/**
 * Tests that when the last participant arrives as the first cancels, both pass or the last waits in
 * a new round.
 */
@JCStressTest
@Outcome(id = "passed, passed", expect = Expect.ACCEPTABLE, desc = "the last party arrived first")
@Outcome(
    id = "cancelled, passed",
    expect = Expect.ACCEPTABLE,
    desc = "cancelled after the barrier tripped, before the notification")
@Outcome(id = "cancelled, waits", expect = Expect.ACCEPTABLE, desc = "cancelled first")
@Outcome(expect = Expect.FORBIDDEN, desc = "one party passed without the other")
@State
public class BarrierAgainstCancelTest {
  private final CallingThreads threads = new CallingThreads();
  private final CyclicBarrier barrier =
      Locks.on(
              InMemoryStore.open(threads), LocksOptions.on(threads).random(new SplittableRandom(1)))
          .cyclicBarrier("a", 2);
  private final CompletableFuture<Integer> first = barrier.awaitAsync(Duration.ofSeconds(1));

  private volatile CompletableFuture<Integer> last;

  @Actor
  public void giveUp() {
    first.cancel(false);
  }

  @Actor
  public void come() {
    last = barrier.awaitAsync(Duration.ofSeconds(1));
  }

  @Arbiter
  public void outcome(LL_Result result) {
    result.r1 = outcome(first);
    result.r2 = outcome(last);
  }

  private static String outcome(CompletableFuture<Integer> waiting) {
    if (!waiting.isDone()) {
      return "waits";
    }
    if (waiting.isCancelled()) {
      return "cancelled";
    }
    return waiting.isCompletedExceptionally() ? "broken" : "passed";
  }
}
