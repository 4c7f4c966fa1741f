package io.holdfast.locks;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A reusable barrier at which a fixed number of participants wait for each other. Thread-safe.
 *
 * <p>The last arrival releases all participants in one transaction, which requires all their leases
 * to be alive. The next arrival starts a new round.
 *
 * <p>If a waiting participant times out, cancels or loses its lease, the round breaks and all its
 * waiters get a {@link BarrierBrokenException}. A participant that crashes before arriving is
 * detected only by the others' timeouts.
 *
 * <p>Each call counts as one participant, including calls from the same process.
 */
public interface CyclicBarrier {
  /** The maximum number of participants. */
  int MAX_PARTIES = 100;

  /** {@return the name of the barrier} */
  String name();

  /** {@return the number of participants that completes a round} */
  int parties();

  /**
   * Waits until all parties have arrived.
   *
   * @param timeout the maximum time to wait for the others; a timeout breaks the round. The arrival
   *     may take up to 3 seconds even if the timeout is shorter.
   * @return the arrival index, from 0 for the first to {@code parties() - 1} for the last
   * @throws BarrierBrokenException if this or another participant broke the round
   * @throws io.holdfast.kv.InvalidArgumentException if the other waiters specified a different
   *     number of parties
   * @throws io.holdfast.kv.IndeterminateException if the store became unreachable and the outcome
   *     is unknown, at most one lease TTL after the timeout
   * @throws io.holdfast.kv.UnavailableException if the store was unreachable throughout, or the
   *     client is closed
   * @throws InterruptedException if interrupted while waiting; the round is broken in the
   *     background
   */
  int await(Duration timeout) throws InterruptedException;

  /**
   * Waits asynchronously until all parties have arrived. Ending the future early, such as with
   * {@code cancel} or {@code orTimeout}, breaks the round.
   *
   * @param timeout the maximum time to wait
   * @return a future with the result or exception of {@link #await}
   */
  CompletableFuture<Integer> awaitAsync(Duration timeout);
}
