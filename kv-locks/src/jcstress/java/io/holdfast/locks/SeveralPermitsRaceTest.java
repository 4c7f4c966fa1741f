package io.holdfast.locks;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** Claim: of two clients that each want three of four permits, one gets all and the other none. */
@JCStressTest
@Outcome(id = "holds, waits, holds", expect = ACCEPTABLE, desc = "the first won")
@Outcome(id = "waits, holds, holds", expect = ACCEPTABLE, desc = "the second won")
@Outcome(expect = FORBIDDEN, desc = "both or neither hold them, or the loser was not served")
@State
public class SeveralPermitsRaceTest {
  private final TwoClients clients = new TwoClients();
  private CompletableFuture<Hold> first;
  private CompletableFuture<Hold> second;

  @Actor
  public void first() {
    first = clients.first.semaphore("s", 4).permits(3).acquireAsync(TwoClients.TIMEOUT);
  }

  @Actor
  public void second() {
    second = clients.second.semaphore("s", 4).permits(3).acquireAsync(TwoClients.TIMEOUT);
  }

  @Arbiter
  public void holders(LLL_Result result) {
    result.r1 = TwoClients.state(first);
    result.r2 = TwoClients.state(second);
    result.r3 = TwoClients.afterRelease(first, second);
  }
}
