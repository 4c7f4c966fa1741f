package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import io.holdfast.locks.internal.flow.ConflictBackoff;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Counts down one part of a latch with a compare-and-set loop, so a retried or delayed request
 * counts only once. Confined to the session's mailbox.
 */
final class CountDown {
  private final Session session;
  private final NamedLatch latch;
  private final String part;
  private final CompletableFuture<Void> counted;
  private final Backoff backoff;
  private final ConflictBackoff conflicts;
  private long began;

  /** Whether an earlier request may have been applied. */
  private boolean uncertain;

  /** Creates the operation for an escaped {@code part}. */
  CountDown(Session session, NamedLatch latch, String part, CompletableFuture<Void> counted) {
    this.session = session;
    this.latch = latch;
    this.part = part;
    this.counted = counted;
    this.backoff = session.backoff();
    this.conflicts = new ConflictBackoff(session.options.random());
  }

  /** Counts down when the window has room. It does so even if the caller has left. */
  void start() {
    session.windows.releases().submit(latch.key(), this::begin);
  }

  private void begin(FairLimiter.Permit permit) {
    var unused = counted.whenComplete((nothing, error) -> session.run(permit::release));
    // Only closing the client completes it this early.
    if (!counted.isDone()) {
      began = session.clock.nanos();
      refresh();
    }
  }

  private void refresh() {
    session.request(bucket -> bucket.getAsync(latch.key()), this::decide, this::onRetry);
  }

  private void decide(Optional<Entry> found) {
    LatchState state;
    try {
      state = LatchState.of(latch, found.orElse(null));
    } catch (HoldfastException otherLatch) {
      fail(otherLatch);
      return;
    }
    if (state.isDone(part)) {
      session.runOutside(() -> counted.complete(null));
      return;
    }
    session.request(
        bucket -> bucket.commitAsync(state.countDown(part)),
        result -> {
          if (result instanceof Result.Committed) {
            session.runOutside(() -> counted.complete(null));
          } else {
            retryAfter(conflicts.next());
          }
        },
        error -> {
          uncertain |= error instanceof IndeterminateException;
          onRetry(error);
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
    var unused = due.whenComplete((nothing, closed) -> session.run(this::refresh));
  }

  private void onRetry(Throwable error) {
    boolean mayRetry = session.clock.nanos() - began < session.options.leaseTtl().toNanos();
    // The next request recreates a missing bucket.
    if (!Session.isRetryable(error) && !(error instanceof NotFoundException)) {
      fail(error);
    } else if (mayRetry) {
      session.after(backoff.next(), this::refresh);
    } else if (uncertain) {
      fail(
          new IndeterminateException(
              "it is not known whether " + latch + " was counted down: check its count", error));
    } else {
      fail(new UnavailableException(latch + " was not counted down: " + error.getMessage(), error));
    }
  }

  private void fail(Throwable error) {
    session.runOutside(() -> counted.completeExceptionally(error));
  }
}
