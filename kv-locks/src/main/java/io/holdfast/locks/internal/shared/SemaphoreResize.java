package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Resizes a semaphore with a compare-and-set loop. Confined to the session's mailbox. */
final class SemaphoreResize {
  private final Session session;
  private final SharedKeys keys;
  private final int expectedPermits;
  private final int permits;
  private final CompletableFuture<Void> resized;

  /**
   * Creates the operation without starting it.
   *
   * @param expectedPermits the number of permits that the caller expects
   */
  SemaphoreResize(
      Session session,
      SharedKeys keys,
      int expectedPermits,
      int permits,
      CompletableFuture<Void> resized) {
    this.session = session;
    this.keys = keys;
    this.expectedPermits = expectedPermits;
    this.permits = permits;
    this.resized = resized;
  }

  void begin() {
    session.request(bucket -> bucket.getAsync(keys.size()), this::change, this::failed);
  }

  private void change(Optional<Entry> found) {
    Transaction change;
    try {
      change =
          found
              .map(this::change)
              .orElseGet(() -> SemaphoreSize.create(keys.size(), permits, expectedPermits));
    } catch (HoldfastException damaged) {
      failed(damaged);
      return;
    }
    session.request(
        bucket -> bucket.commitAsync(change),
        result -> {
          if (result instanceof Transaction.Result.Committed) {
            session.runOutside(() -> resized.complete(null));
          } else {
            begin();
          }
        },
        this::failed);
  }

  /** Records the previous count, so that callers that still specify it keep working. */
  private Transaction change(Entry found) {
    var size = SemaphoreSize.of(found);
    return size.change(
        keys.size(), permits, size.isCalled(expectedPermits) ? expectedPermits : size.permits());
  }

  private void failed(Throwable error) {
    session.runOutside(() -> resized.completeExceptionally(error));
  }
}
