package io.holdfast.locks.internal.session;

import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Sends the requests of one attempt, retries them with backoff, and ignores replies after the
 * attempt has ended. Confined to the session's mailbox.
 */
public final class AttemptRequests {
  private final Session session;
  private final SessionLease lease;
  private final Consumer<Throwable> onRetry;
  private final Consumer<Throwable> failed;
  private final Backoff backoff;

  private boolean over;
  private boolean paused;
  private Scheduler.Cancellation pause = () -> {};

  /**
   * Creates the sender for an attempt under {@code lease}.
   *
   * @param onRetry called on each retryable error
   * @param failed called on an error that is not retryable
   */
  public AttemptRequests(
      Session session,
      SessionLease lease,
      Consumer<Throwable> onRetry,
      Consumer<Throwable> failed) {
    this.session = session;
    this.lease = lease;
    this.onRetry = onRetry;
    this.failed = failed;
    this.backoff = session.backoff();
  }

  public boolean over() {
    return over;
  }

  public void end() {
    over = true;
    pause.cancel();
  }

  /**
   * Commits a transaction.
   *
   * @param refused called if a condition fails
   * @param step retried, after verifying the lease, if the store rejects the lease as owner
   */
  public void commit(
      Transaction transaction,
      Consumer<Result.Committed> committed,
      Consumer<Result.Refused> refused,
      Runnable step,
      Consumer<Throwable> error) {
    session.request(
        bucket -> bucket.commitAsync(transaction),
        result -> {
          if (over) {
            return;
          }
          if (result instanceof Result.Committed success) {
            committed.accept(success);
          } else if (result instanceof Result.Refused why && why.conditionIndex() >= 0) {
            refused.accept(why);
          } else {
            lease.verify();
            retryLater(step);
          }
        },
        thrown -> {
          if (!over) {
            error.accept(thrown);
          }
        });
  }

  /** Retries {@code step} if the error is retryable, and fails the attempt otherwise. */
  public void retryOrFail(Throwable error, Runnable step) {
    if (over) {
      return;
    }
    if (Session.isRetryable(error)) {
      onRetry.accept(error);
      retryLater(step);
    } else if (error instanceof NotFoundException) {
      lease.verify();
      retryLater(step);
    } else {
      failed.accept(error);
    }
  }

  /** Runs {@code step} after a backoff, replacing any pending retry. */
  public void retryLater(Runnable step) {
    after(backoff.next(), step);
  }

  /** Runs {@code step} after {@code delay}, replacing any pending retry. */
  public void after(Duration delay, Runnable step) {
    cancelRetry();
    if (delay.isZero()) {
      step.run();
      return;
    }
    paused = true;
    pause =
        session.after(
            delay,
            () -> {
              paused = false;
              if (!over) {
                step.run();
              }
            });
  }

  /** Returns whether a retry is pending. */
  public boolean isPaused() {
    return paused;
  }

  public void cancelRetry() {
    paused = false;
    pause.cancel();
  }
}
