package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.internal.flow.ConflictBackoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A loop that reads, decides and writes conditionally. It repeats after a conflict, and after an
 * error for at most one lease TTL. Confined to the session's mailbox.
 *
 * @param <S> the state that it reads
 * @param <T> the result type
 */
public final class Update<S, T extends @Nullable Object> {
  /** Decides what to write. It may throw a {@link HoldfastException}, which fails the call. */
  public interface Decision<S, T extends @Nullable Object> {
    /** {@code uncertain} is whether an earlier write of this loop may have been applied. */
    Step<T> decide(S state, boolean uncertain);
  }

  /**
   * What to do with the state that was read.
   *
   * @param write returns whether it was applied; null if there is nothing to write
   * @param result the call's result, unless the write is refused
   */
  public record Step<T extends @Nullable Object>(
      @Nullable Function<Bucket, CompletionStage<Boolean>> write, T result) {
    /** Returns the step that commits a transaction, or does nothing if it is null. */
    @SuppressWarnings("NullAway") // It does not check generic type arguments.
    public static Step<@Nullable Void> commit(@Nullable Transaction change) {
      return new Step<@Nullable Void>(
          change == null
              ? null
              : bucket ->
                  bucket
                      .commitAsync(change)
                      .thenApply(Transaction.Result.Committed.class::isInstance),
          null);
    }
  }

  private final Session session;
  private final String operation;
  private final Function<Bucket, CompletionStage<S>> read;
  private final Decision<S, T> decision;
  private final CompletableFuture<T> result;
  private final Backoff backoff;
  private final ConflictBackoff conflicts;
  private long began;
  private boolean uncertain;

  Update(
      Session session,
      String operation,
      Function<Bucket, CompletionStage<S>> read,
      Decision<S, T> decision,
      CompletableFuture<T> result) {
    this.session = session;
    this.operation = operation;
    this.read = read;
    this.decision = decision;
    this.result = result;
    this.backoff = session.backoff();
    this.conflicts = new ConflictBackoff(session.options.random());
  }

  /** Starts when the window has room, even if the caller has left by then. */
  void start() {
    session.windows.releases().submit(operation, this::begin);
  }

  private void begin(FairLimiter.Permit permit) {
    var _ = result.whenComplete((value, error) -> session.run(permit::release));
    // Only closing the client completes it this early.
    if (!result.isDone()) {
      began = session.clock.nanos();
      refresh();
    }
  }

  private void refresh() {
    session.request(read, this::decide, this::failed);
  }

  private void decide(S state) {
    Step<T> step;
    try {
      step = decision.decide(state, uncertain);
    } catch (HoldfastException refused) {
      result.completeExceptionally(refused);
      return;
    }
    if (step.write == null) {
      result.complete(step.result);
      return;
    }
    session.request(
        step.write,
        applied -> {
          if (applied) {
            result.complete(step.result);
          } else {
            retryAfter(conflicts.next());
          }
        },
        error -> {
          uncertain |= error instanceof IndeterminateException;
          failed(error);
        });
  }

  /** Retries at once if the client closes, because its timers stop then. */
  private void retryAfter(Duration delay) {
    if (delay.isZero()) {
      refresh();
      return;
    }
    CompletableFuture<Void> due = session.futures.create();
    session.after(delay, () -> due.complete(null));
    var _ = due.whenComplete((nothing, closed) -> session.run(this::refresh));
  }

  private void failed(Throwable error) {
    // The next request recreates a missing bucket.
    boolean retryable = Session.isRetryable(error) || error instanceof NotFoundException;
    if (retryable && session.clock.nanos() - began < session.options.leaseTtl().toNanos()) {
      session.after(backoff.next(), this::refresh);
    } else if (uncertain) {
      result.completeExceptionally(
          new IndeterminateException(
              "the request to " + operation + " has an unknown outcome: check its state", error));
    } else {
      result.completeExceptionally(
          retryable
              ? new UnavailableException("cannot " + operation + ": " + error.getMessage(), error)
              : error);
    }
  }
}
