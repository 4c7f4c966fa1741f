package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.DurationText;
import io.holdfast.locks.BarrierBrokenException;
import io.holdfast.locks.internal.session.LockListener;
import io.holdfast.locks.internal.session.PendingCall;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One {@code await} call on a barrier. Confined to the session's mailbox. */
final class BarrierWait extends PendingCall<Integer> implements Participant.Listener {
  private final NamedBarrier barrier;
  private final Backoff backoff;
  private @Nullable Participant participant;
  private @Nullable Throwable lastError;

  BarrierWait(Session session, NamedBarrier barrier, Duration timeout) {
    super(session, timeout);
    this.barrier = barrier;
    this.backoff = session.backoff();
  }

  @Override
  protected void begin() {
    if (over()) {
      return;
    }
    var lease = session.lease();
    lease.whenReady(
        () -> {
          if (!over()) {
            var begun = new Participant(session, lease, barrier, this);
            participant = begun;
            begun.start();
          }
        },
        this::onRetry,
        this::noLease);
  }

  private void noLease(Throwable error) {
    if (Session.isRetryable(error)) {
      onRetry(error);
      session.after(backoff.next(), this::begin);
    } else {
      fail(error);
    }
  }

  /** Breaks the round unless it has completed meanwhile. */
  @Override
  protected void timedOut() {
    if (participant == null) {
      fail(
          new UnavailableException(
              "cannot join "
                  + barrier
                  + ": no lease could be created within "
                  + DurationText.of(timeout)
                  + (lastError == null ? "" : ", last error: " + lastError.getMessage())));
    } else {
      participant.leave(
          session.options.owner() + " timed out after " + DurationText.display(timeout));
      session.after(session.options.leaseTtl(), this::unknown);
    }
  }

  private void unknown() {
    fail(
        new IndeterminateException(
            "the outcome of " + barrier + " is unknown: the store is unreachable"));
  }

  @Override
  protected void ended(LockListener.Outcome outcome) {
    if (participant != null) {
      participant.abandon(session.options.owner() + " cancelled its wait");
    }
  }

  @Override
  public void passed(int place) {
    complete(place);
  }

  @Override
  public void broken(String why) {
    fail(new BarrierBrokenException(barrier.name(), why));
  }

  @Override
  public void failed(Throwable error) {
    fail(error);
  }

  private void onRetry(Throwable error) {
    lastError = error;
  }

  @Override
  protected String description() {
    return barrier.toString();
  }
}
