package io.holdfast.locks.internal.barrier;

import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier whose participants are owned by leases; see {@code docs/contributing/lock-protocol.md}.
 */
public final class LeasedBarrier implements CyclicBarrier {
  private final Session session;
  private final NamedBarrier barrier;

  public LeasedBarrier(Session session, NamedBarrier barrier) {
    this.session = session;
    this.barrier = barrier;
  }

  @Override
  public String name() {
    return barrier.name();
  }

  @Override
  public int parties() {
    return barrier.parties();
  }

  @Override
  public CompletableFuture<Integer> awaitAsync(Duration timeout) {
    return new BarrierWait(session, barrier, timeout).start();
  }

  @Override
  public int await(Duration timeout) throws InterruptedException {
    return Acquirer.await(awaitAsync(timeout), arrivalIndex -> {});
  }
}
