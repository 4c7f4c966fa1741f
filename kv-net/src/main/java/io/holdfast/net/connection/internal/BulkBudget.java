package io.holdfast.net.connection.internal;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Bounds the memory and threads that listings and large replies use. Each takes a slot until its
 * client has read the backlog, and a reply is about {@code max_payload} at most. Connections take
 * turns, so a greedy client delays, and is refused, only its own requests. Thread-safe.
 */
public final class BulkBudget {
  private static final int SLOTS_PER_CONNECTION = 2;
  private static final int SLOTS = 32;
  private static final int MAX_WAITING_PER_CONNECTION = 1024;

  /** Shorter than a client's default attempt timeout, after which it has sent the request again. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final FairLimiter slots = new FairLimiter(SLOTS_PER_CONNECTION, SLOTS);
  private final Clock clock;

  /** Creates the budget of one server. */
  public BulkBudget(Clock clock) {
    this.clock = clock;
  }

  /**
   * Runs {@code work} in a slot, or fails with {@link OverloadedException}.
   *
   * @param afterBacklog runs a task once the connection has no backlog or is closed
   */
  public <T> CompletionStage<T> run(
      Object connection, Executor afterBacklog, Supplier<CompletionStage<T>> work) {
    if (slots.waiting(connection) >= MAX_WAITING_PER_CONNECTION) {
      return CompletableFuture.failedFuture(overloaded());
    }
    long queued = clock.nanos();
    var result = new CompletableFuture<T>();
    slots.submit(
        connection,
        slot -> {
          if (clock.nanos() - queued > MAX_WAIT.toNanos()) {
            result.completeExceptionally(overloaded());
            slot.release();
            return;
          }
          start(work)
              .whenComplete(
                  (value, failure) -> {
                    // Completing the result sends the reply, so the backlog includes it.
                    if (failure == null) {
                      result.complete(value);
                    } else {
                      result.completeExceptionally(failure);
                    }
                    afterBacklog.execute(slot::release);
                  });
        });
    return result;
  }

  private static <T> CompletionStage<T> start(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static OverloadedException overloaded() {
    return new OverloadedException(
        "read refused: too many listings and large reads are waiting; retry with fewer at a time");
  }
}
