package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.Futures;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Bounds the scans in progress and the memory of large replies. A reply counts until its client has
 * read the backlog, or the write deadline disconnects it. Scans have a separate budget, so clients
 * that stop reading do not block small listings. Connections take turns, so a greedy client is
 * refused before others are. Thread-safe.
 */
public final class BulkBudget {
  private static final int SCANS_PER_CONNECTION = 2;
  private static final int SCANS = 32;
  private static final int BYTES_PER_CONNECTION = 1 << 20;
  private static final int BYTES = 64 << 20;

  /** The minimum charge for a reply, which bounds the threads that encode them. */
  private static final int MIN_BYTES = 256 << 10;

  private static final int MAX_WAITING_PER_CONNECTION = 1024;

  /** Shorter than a client's default attempt timeout, after which it has sent the request again. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final FairLimiter scans = new FairLimiter(SCANS_PER_CONNECTION, SCANS);
  private final FairLimiter memory = new FairLimiter(BYTES_PER_CONNECTION, BYTES);
  private final Clock clock;

  /** Creates the budget of one server. */
  public BulkBudget(Clock clock) {
    this.clock = clock;
  }

  /** Runs a scan, or fails with {@link OverloadedException}. */
  public <T> CompletionStage<T> scan(Object connection, Supplier<CompletionStage<T>> work) {
    return run(scans, connection, 1, Runnable::run, work);
  }

  /**
   * Builds a reply of about {@code bytes}, or fails with {@link OverloadedException}.
   *
   * @param afterBacklog runs a task once the connection has no backlog or is closed
   */
  public <T> CompletionStage<T> reply(
      Object connection, long bytes, Executor afterBacklog, Supplier<CompletionStage<T>> work) {
    return run(memory, connection, Math.max(MIN_BYTES, bytes), afterBacklog, work);
  }

  private <T> CompletionStage<T> run(
      FairLimiter slots,
      Object connection,
      long weight,
      Executor release,
      Supplier<CompletionStage<T>> work) {
    if (slots.waiting(connection) >= MAX_WAITING_PER_CONNECTION) {
      return CompletableFuture.failedFuture(overloaded());
    }
    long queued = clock.nanos();
    var result = new CompletableFuture<T>();
    slots.submit(
        connection,
        weight,
        slot -> {
          if (clock.nanos() - queued > MAX_WAIT.toNanos()) {
            result.completeExceptionally(overloaded());
            slot.release();
            return;
          }
          start(work)
              .whenComplete((value, failure) -> {
                // Completing the result sends the reply, so the backlog includes it.
                Futures.settle(result, value, failure);
                release.execute(slot::release);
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
