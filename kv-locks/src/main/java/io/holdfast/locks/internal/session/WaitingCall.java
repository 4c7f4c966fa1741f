package io.holdfast.locks.internal.session;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.metrics.LockListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A call that waits until it completes, times out, is cancelled, or the client closes. Confined to
 * the session's mailbox once started.
 *
 * @param <T> the result type
 */
public abstract class WaitingCall<T> {
  /** How long a call waits for the store's first reply, even if its own timeout is shorter. */
  public static final Duration FIRST_REPLY_TIMEOUT = Duration.ofSeconds(3);

  protected final Session session;
  protected final Duration timeout;
  protected final long startNanos;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private Executor completer = Runnable::run;
  private Scheduler.Cancellation deadline = () -> {};
  private boolean overdue;

  /** Volatile so that the thread that completes the future can see whether the call has ended. */
  private volatile boolean over;

  protected WaitingCall(Session session, Duration timeout) {
    this.session = session;
    this.timeout = timeout.isNegative() ? Duration.ZERO : timeout;
    this.startNanos = session.clock.nanos();
  }

  /** Describes what the call waits for, for error messages. */
  protected abstract String description();

  /** Sends the first request. */
  protected abstract void begin();

  /** Handles the deadline. Must end the call within a bounded time. */
  protected abstract void timedOut();

  /** Releases the call's resources. Called once. */
  protected abstract void ended(LockListener.Outcome outcome);

  /** Returns false to refuse a call that cannot be answered in time. Runs on the calling thread. */
  protected boolean tryEnter() {
    return true;
  }

  /** Runs on the calling thread, in place of all other steps, if the call is refused. */
  protected void refused() {}

  /** Starts the call. Dependent stages run outside the mailbox, in the caller's context. */
  public final CompletableFuture<T> start() {
    completer = session.context.running(session::runOutside);
    return startOn(session::post);
  }

  /**
   * Starts the call for a thread that will block on the result. To save thread switches the future
   * completes in the mailbox, so dependent stages must not block.
   */
  public final CompletableFuture<T> startBlocking() {
    return startOn(session::run);
  }

  private CompletableFuture<T> startOn(Executor mailbox) {
    if (!session.calls.tryReserve()) {
      return refuse(CallRegistry.refusal("wait for " + description()));
    }
    if (!tryEnter()) {
      session.calls.unreserve();
      return refuse(
          new OverloadedException(
              "cannot wait for "
                  + description()
                  + ": this client's calls arrive faster than they can be answered in time;"
                  + " retry later or limit concurrency"));
    }
    // First, so that a restart cancels the call even if its submission fails half way.
    var _ = session.futures.track(result).whenComplete((value, error) -> onResult());
    mailbox.execute(this::register);
    return result;
  }

  private CompletableFuture<T> refuse(OverloadedException error) {
    refused();
    return CompletableFuture.failedFuture(error);
  }

  private void onResult() {
    if (over) {
      session.calls.unreserve();
    } else {
      session.post(() -> {
        session.calls.unreserve();
        end(LockListener.Outcome.CANCELLED);
      });
    }
  }

  private void register() {
    if (session.calls.add(this)) {
      // The timeout includes the time in the mailbox.
      Duration left = timeout.minus(elapsed());
      deadline = session.after(left.isNegative() ? Duration.ZERO : left, this::onDeadline);
      begin();
    } else {
      closed();
    }
  }

  private void onDeadline() {
    if (!over) {
      timedOut();
    }
  }

  /**
   * Extends a short deadline once, so that a slow first reply is not mistaken for contention.
   * Returns false if no time is left.
   */
  protected final boolean awaitFirstReply() {
    Duration left = FIRST_REPLY_TIMEOUT.minus(elapsed());
    if (overdue || left.compareTo(Duration.ZERO) <= 0) {
      return false;
    }
    overdue = true;
    deadline = session.after(left, this::onDeadline);
    return true;
  }

  /** Returns whether the timeout has expired and only the first reply is awaited. */
  protected final boolean isOverdue() {
    return overdue;
  }

  protected final boolean over() {
    return over;
  }

  /** Returns whether the call has ended, or its caller has left and the mailbox will end it. */
  protected final boolean isUnwanted() {
    return over || result.isDone();
  }

  protected final Duration elapsed() {
    return Duration.ofNanos(session.clock.nanos() - startNanos);
  }

  /** Fails the call because the client is closing. */
  final void closed() {
    fail(
        LockListener.Outcome.CLOSED,
        new UnavailableException(
            "cannot wait for " + description() + ": the lock client is closed"));
  }

  protected final void complete(T value) {
    if (end(LockListener.Outcome.GRANTED)) {
      completer.execute(() -> result.complete(value));
    }
  }

  protected final void fail(Throwable error) {
    fail(LockListener.Outcome.FAILED, error);
  }

  private void fail(LockListener.Outcome outcome, Throwable error) {
    if (end(outcome)) {
      completer.execute(() -> result.completeExceptionally(error));
    }
  }

  /** Ends the call without completing its future. Returns false if it had already ended. */
  protected final boolean end(LockListener.Outcome outcome) {
    if (over) {
      return false;
    }
    over = true;
    deadline.cancel();
    session.calls.remove(this);
    ended(outcome);
    return true;
  }

  /** Completes the future of an ended call, or runs {@code unclaimed} if the caller ended it. */
  protected final void deliver(Supplier<T> value, Runnable unclaimed) {
    completer.execute(() -> {
      boolean claimed;
      try {
        claimed = result.complete(value.get());
      } catch (RuntimeException e) {
        claimed = result.completeExceptionally(e);
      }
      if (!claimed) {
        unclaimed.run();
      }
    });
  }
}
