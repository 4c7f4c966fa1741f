package io.holdfast.spring.internal.hold;

import io.holdfast.locks.LockTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Orders concurrent calls that would share one hold, such as the branches of a {@code flatMap}.
 * Thread-safe.
 */
public final class Turns {
  private final Map<Grant.Key, CompletableFuture<Void>> last = new HashMap<>();

  /**
   * Queues a call behind the others in the enclosing call that holds its lock, or else in its
   * transactions. The returned future completes when all earlier ones have ended, or fails after
   * the timeout.
   */
  public static CompletableFuture<Void> take(
      Grant.Key key,
      Duration timeout,
      @Nullable Call outer,
      @Nullable OpenTransactions transactions,
      CompletableFuture<Void> ended) {
    Call holder = Call.holding(outer, key);
    Turns turns = holder != null ? holder.turns : transactions == null ? null : transactions.turns;
    if (turns == null || !key.isExclusive()) {
      return CompletableFuture.completedFuture(null);
    }
    return turns
        .take(key, ended)
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(late -> CompletableFuture.failedFuture(timedOut(key, timeout)));
  }

  private static LockTimeoutException timedOut(Grant.Key key, Duration timeout) {
    String busy = "lock '" + key.name() + "' is still used by an earlier call of the same caller";
    return new LockTimeoutException(busy, key.name(), timeout, null);
  }

  private synchronized CompletableFuture<Void> take(Grant.Key key, CompletableFuture<Void> ended) {
    var earlier = last.getOrDefault(key, CompletableFuture.completedFuture(null));
    last.put(key, CompletableFuture.allOf(earlier, ended));
    return earlier.copy();
  }
}
