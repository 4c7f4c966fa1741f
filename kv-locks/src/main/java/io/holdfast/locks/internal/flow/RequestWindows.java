package io.holdfast.locks.internal.flow;

import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.LocksOptions;
import java.util.function.Consumer;

/**
 * Limits the requests that one lock client has in flight, so that a burst of callers waits in the
 * client instead of ahead of a lease renewal. Renewals use none of these windows. Each is keyed by
 * lock name, so a busy lock does not delay the others.
 *
 * @param acquires attempts that are neither queued in the store nor finished, including abandoned
 *     ones until they are sealed
 * @param releases releases and countdowns; they never wait behind acquires or cancellations
 * @param cancellations batches that remove the tickets whose callers gave up
 * @param plainWaiters waiters on a plain NATS server, where each renews its own ticket and lists
 *     the queue
 */
public record RequestWindows(
    FairLimiter acquires,
    FairLimiter releases,
    FairLimiter cancellations,
    FairLimiter plainWaiters) {
  /** The size of the acquire window for all locks together. */
  public static final int MAX_ACQUIRES = 256;

  /** All workers acquire their shares at the same moment, so their windows add up. */
  private static final int MAX_PARTITION_ACQUIRES = 8;

  /** Creates the windows of one client; {@code onError} receives the errors of their tasks. */
  public RequestWindows(LocksOptions options, Consumer<Error> onError) {
    this(
        acquires(options, onError),
        new FairLimiter(64, 256, onError),
        new FairLimiter(4, 128, onError),
        new FairLimiter(8, Long.MAX_VALUE, onError));
  }

  private static FairLimiter acquires(LocksOptions options, Consumer<Error> onError) {
    return options.purpose().equals(Purpose.PARTITION.id())
        ? new FairLimiter(MAX_PARTITION_ACQUIRES, MAX_PARTITION_ACQUIRES, onError)
        : new FairLimiter(16, MAX_ACQUIRES, onError);
  }
}
