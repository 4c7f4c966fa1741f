package io.holdfast.locks;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A call that waits for what others do, until its time is up, it is cancelled or the client is
 * closed. Confined to the session's mailbox, but for the future; that is completed beside it.
 *
 * @param <T> what the caller gets
 */
abstract class TimedCall<T> implements PendingCall {
  final Session session;
  final Duration timeout;
  private final LockClient client;
  private final String what;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private Scheduler.Cancellation deadline = () -> {};
  private boolean over;

  /**
   * Nothing happens before {@link #start}.
   *
   * @param what is waited for, for error texts
   * @throws InvalidArgumentException when {@code timeout} is not positive
   */
  TimedCall(LockClient client, String what, Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new InvalidArgumentException(
          "time-out for " + what + " must be positive, got " + DurationText.of(timeout));
    }
    this.client = client;
    this.session = client.session();
    this.what = what;
    this.timeout = timeout;
  }

  /** The first step. */
  abstract void begin();

  /** The time is up; it has to end soon. */
  abstract void timedOut();

  /** The caller has its answer, or wants none any more. */
  abstract void ended();

  final CompletableFuture<T> start() {
    session.post(
        () -> {
          if (!client.register(this)) {
            closed();
            return;
          }
          var overload = client.overload(what);
          if (overload != null) {
            fail(overload);
            return;
          }
          deadline = session.after(timeout, this::timeIsUp);
          begin();
        });
    var unused =
        result.whenComplete(
            (value, error) -> {
              if (result.isCancelled()) {
                session.post(() -> end(() -> {}));
              }
            });
    return result;
  }

  /** Calls {@link #timedOut} again after {@code delay}. */
  final void extend(Duration delay) {
    deadline = session.after(delay, this::timeIsUp);
  }

  private void timeIsUp() {
    if (!over) {
      timedOut();
    }
  }

  @Override
  public final void closed() {
    fail(new UnavailableException(what + " cannot be waited for: the lock client is closed"));
  }

  final boolean over() {
    return over;
  }

  final void answer(T value) {
    end(() -> result.complete(value));
  }

  final void fail(Throwable error) {
    end(() -> result.completeExceptionally(error));
  }

  private void end(Runnable answer) {
    if (!over) {
      over = true;
      deadline.cancel();
      client.unregister(this);
      ended();
      session.beside(answer);
    }
  }
}
