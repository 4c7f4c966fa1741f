package io.holdfast.locks;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.FencingToken;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IIZ_Result;

/**
 * Claim: two clients that increment a plain field under a mutex lose no update, and the later
 * holder has the greater fencing token.
 */
@JCStressTest
@Outcome(id = "1, 2, false", expect = ACCEPTABLE, desc = "the first client went first")
@Outcome(id = "2, 1, true", expect = ACCEPTABLE, desc = "the second client went first")
@Outcome(
    expect = FORBIDDEN,
    desc = "holds overlapped, a client was not served, or tokens decreased")
@State
public class MutexExclusionTest {
  private final TwoClients clients = new TwoClients();
  private int counter;
  private CompletableFuture<Section> first;
  private CompletableFuture<Section> second;

  private record Section(int count, FencingToken token) {}

  @Actor
  public void first() {
    first = increment(clients.first);
  }

  @Actor
  public void second() {
    second = increment(clients.second);
  }

  private CompletableFuture<Section> increment(Locks locks) {
    return locks
        .mutex("m")
        .acquireAsync(TwoClients.TIMEOUT)
        .thenCompose(hold -> {
          int read = counter;
          // A request between the read and the write gives a second holder time to interfere.
          return locks
              .statusAsync("m")
              .thenCompose(status -> {
                counter = read + 1;
                return hold.releaseAsync();
              })
              .thenApply(released -> new Section(read + 1, hold.token()));
        });
  }

  @Arbiter
  public void order(IIZ_Result result) {
    if (first.isDone() && second.isDone()) {
      result.r1 = first.join().count;
      result.r2 = second.join().count;
      result.r3 = first.join().token.isAfter(second.join().token);
    }
  }
}
