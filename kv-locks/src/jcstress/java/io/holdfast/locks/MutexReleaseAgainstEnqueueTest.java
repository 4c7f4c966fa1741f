package io.holdfast.locks;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LZ_Result;

/** Claim: a client that joins the queue while another releases gets the mutex without a timer. */
@JCStressTest
@Outcome(id = "holds, true", expect = ACCEPTABLE, desc = "granted, with a greater token")
@Outcome(expect = FORBIDDEN, desc = "the wake-up was lost, or the token did not increase")
@State
public class MutexReleaseAgainstEnqueueTest {
  private final TwoClients clients = new TwoClients();
  private final MutexHandle holder =
      clients.first.mutex("m").acquireAsync(TwoClients.TIMEOUT).join();
  private CompletableFuture<MutexHandle> waiter;

  @Actor
  public void release() {
    holder.releaseAsync();
  }

  @Actor
  public void enqueue() {
    waiter = clients.second.mutex("m").acquireAsync(TwoClients.TIMEOUT);
  }

  @Arbiter
  public void granted(LZ_Result result) {
    result.r1 = TwoClients.state(waiter);
    result.r2 = waiter.isDone() && waiter.join().token().isAfter(holder.token());
  }
}
