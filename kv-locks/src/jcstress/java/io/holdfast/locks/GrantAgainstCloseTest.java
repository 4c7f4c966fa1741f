package io.holdfast.locks;

import static io.holdfast.locks.TwoClients.TIMEOUT;

import io.holdfast.locks.internal.hold.AsyncSection;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/**
 * A client closes while a grant reaches its task. The results show the lock during and after it.
 */
@JCStressTest
@Outcome(id = "not started, free, free", expect = Expect.ACCEPTABLE, desc = "closed first")
@Outcome(id = "running, kept, free", expect = Expect.ACCEPTABLE, desc = "granted first")
@Outcome(expect = Expect.FORBIDDEN, desc = "the lock is free under work, or kept without it")
@State
public class GrantAgainstCloseTest {
  static {
    // Each kept lock is reported.
    System.setProperty("org.slf4j.simpleLogger.log.io.holdfast.locks.Locks", "error");
  }

  private final TwoClients clients = new TwoClients();
  private final Hold held = clients.first.mutex("a").acquireAsync(TIMEOUT).join();
  private final CompletableFuture<Void> work = new CompletableFuture<>();
  private volatile boolean started;

  /** Runs outside the client's mailbox, as on a scheduler with threads. */
  @Actor
  public void grant() {
    var _ =
        AsyncSection.run(
            () -> CompletableFuture.completedFuture(held),
            hold -> {
              started = true;
              return work.minimalCompletionStage();
            });
  }

  @Actor
  public void close() {
    var _ = clients.first.closeAsync();
  }

  @Arbiter
  public void outcome(LLL_Result result) {
    result.r1 = started ? "running" : "not started";
    result.r2 = lock();
    work.complete(null);
    result.r3 = lock();
  }

  private String lock() {
    return clients.second.holderAsync("a").join().isEmpty() ? "free" : "kept";
  }
}
