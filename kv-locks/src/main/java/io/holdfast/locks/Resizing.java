package io.holdfast.locks;

import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Transaction;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Resizes a semaphore with a compare-and-set loop. Confined to the session's mailbox. */
final class Resizing {
  private final Session session;
  private final SharedKeys keys;
  private final int told;
  private final int permits;
  private final CompletableFuture<Void> resized;

  /**
   * Creates the operation without starting it.
   *
   * @param told the number of permits that the caller expects
   */
  Resizing(
      Session session, SharedKeys keys, int told, int permits, CompletableFuture<Void> resized) {
    this.session = session;
    this.keys = keys;
    this.told = told;
    this.permits = permits;
    this.resized = resized;
  }

  void begin() {
    session.ask(bucket -> bucket.getAsync(keys.size()), this::change, this::failed);
  }

  private void change(Optional<Entry> found) {
    Transaction change;
    try {
      change =
          found.map(this::change).orElseGet(() -> SemaphoreSize.create(keys.size(), permits, told));
    } catch (HoldfastException damaged) {
      failed(damaged);
      return;
    }
    session.ask(
        bucket -> bucket.commitAsync(change),
        result -> {
          if (result instanceof Transaction.Result.Committed) {
            session.beside(() -> resized.complete(null));
          } else {
            begin();
          }
        },
        this::failed);
  }

  /** Records the previous count, so that callers that still specify it keep working. */
  private Transaction change(Entry found) {
    var size = SemaphoreSize.of(found);
    return size.change(keys.size(), permits, size.isCalled(told) ? told : size.permits());
  }

  private void failed(Throwable error) {
    session.beside(() -> resized.completeExceptionally(error));
  }
}
