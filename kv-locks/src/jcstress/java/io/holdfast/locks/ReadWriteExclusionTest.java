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

/** Claim: a reader and a writer on different clients hold the lock one after the other. */
@JCStressTest
@Outcome(id = "holds, waits, holds", expect = ACCEPTABLE, desc = "the reader won")
@Outcome(id = "waits, holds, holds", expect = ACCEPTABLE, desc = "the writer won")
@Outcome(expect = FORBIDDEN, desc = "both or neither hold it, or the loser was not served")
@State
public class ReadWriteExclusionTest {
  private final TwoClients clients = new TwoClients();
  private CompletableFuture<Hold> reader;
  private CompletableFuture<Hold> writer;

  @Actor
  public void reader() {
    reader = clients.first.readWriteLock("rw").readLock().acquireAsync(TwoClients.TIMEOUT);
  }

  @Actor
  public void writer() {
    writer = clients.second.readWriteLock("rw").writeLock().acquireAsync(TwoClients.TIMEOUT);
  }

  @Arbiter
  public void holders(LLL_Result result) {
    result.r1 = TwoClients.state(reader);
    result.r2 = TwoClients.state(writer);
    result.r3 = TwoClients.afterRelease(reader, writer);
  }
}
