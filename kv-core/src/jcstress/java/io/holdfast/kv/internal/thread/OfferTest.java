package io.holdfast.kv.internal.thread;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/**
 * Tests that a task of an {@link Offer} either runs or is refused, even if the pool queues it while
 * reporting that it is full.
 */
@JCStressTest
@Outcome(id = "1", expect = ACCEPTABLE, desc = "it ran, or was refused")
@Outcome(expect = FORBIDDEN, desc = "both, or neither")
@State
public class OfferTest {
  private final AtomicInteger fates = new AtomicInteger();
  private volatile Runnable queued = () -> {};

  private void queueWithoutAThread(Runnable task) {
    queued = task;
    throw new OutOfMemoryError("unable to create native thread");
  }

  @Actor
  public void offer() {
    try {
      Offer.to(this::queueWithoutAThread, fates::incrementAndGet);
    } catch (RejectedExecutionException refused) {
      fates.incrementAndGet();
    }
  }

  @Actor
  public void pool() {
    queued.run();
  }

  @Arbiter
  public void findAThread(I_Result result) {
    queued.run();
    result.r1 = fates.get();
  }
}
