package io.holdfast.locks.internal.hold;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The locks that one thread or reactive pipeline has released, and that its transactions still
 * keep. Thread-safe.
 */
public final class ReleasedLocks {
  /** An exclusive lock of one client. */
  record Key(HoldRegistry client, String lock) {}

  private record Waiter(Key key, CompletableFuture<?> call, Runnable retake) {}

  private final Map<Key, DeferredRelease> releases = new ConcurrentHashMap<>();
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  boolean isEmpty() {
    return releases.isEmpty();
  }

  @Nullable DeferredRelease get(Key key) {
    return releases.get(key);
  }

  void add(Key key, DeferredRelease release) {
    releases.put(key, release);
    if (!waiters.isEmpty()) {
      key.client.session().runOutside(() -> wake(key));
    }
  }

  void remove(Key key, DeferredRelease release) {
    releases.remove(key, release);
  }

  /**
   * Runs {@code retake} when the lock is added while a call waits for it. The store would answer
   * that call only after the transaction, which may be waiting for the call.
   */
  void whenAdded(Key key, CompletableFuture<?> call, Runnable retake) {
    var waiter = new Waiter(key, call, retake);
    waiters.add(waiter);
    var _ = call.whenComplete((result, error) -> waiters.remove(waiter));
    if (releases.containsKey(key)) {
      wake(key);
    }
  }

  /** Offers the lock to each waiter in turn, because an earlier one may be excluded. */
  private void wake(Key key) {
    waiters.stream()
        .filter(waiter -> waiter.key.equals(key) && !waiter.call.isDone())
        .forEach(waiter -> waiter.retake.run());
  }
}
