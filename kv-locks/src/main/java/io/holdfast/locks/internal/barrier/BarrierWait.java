package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.BarrierBrokenException;
import io.holdfast.locks.internal.metrics.LockListener;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import io.holdfast.locks.internal.session.WaitingCall;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One {@code await} call on a barrier. Confined to the session's mailbox. */
final class BarrierWait extends WaitingCall<Integer> implements Participant.Listener {
  private final NamedBarrier barrier;
  private final Backoff backoff;
  private @Nullable Participant participant;
  private FairLimiter.@Nullable Permit permit;
  private @Nullable Throwable lastError;
  private boolean expired;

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
    lease.whenReady(() -> awaitWindow(lease), this::onRetry, this::noLease);
  }

  private void awaitWindow(SessionLease lease) {
    if (!over()) {
      permit = session.windows.acquires().submit(barrier, admitted -> arrive(lease, admitted));
    }
  }

  private void arrive(SessionLease lease, FairLimiter.Permit admitted) {
    permit = admitted;
    if (!isUnwanted()) {
      var begun = new Participant(session, lease, barrier, this);
      participant = begun;
      begun.start();
    }
  }

  @Override
  public void idle() {
    if (permit != null) {
      // Queued behind the current step, so that the next arrival does not start in its middle.
      session.run(permit::release);
    }
    if (isOverdue()) {
      session.run(this::expire);
    }
  }

  private void noLease(Throwable error) {
    if (Session.isRetryable(error)) {
      onRetry(error);
      session.after(backoff.next(), this::begin);
    } else {
      fail(error);
    }
  }

  /** Lets a first arrival finish, so that a slow store is not mistaken for missing parties. */
  @Override
  protected void timedOut() {
    boolean arrived = participant != null && participant.hasArrived();
    if (arrived || !awaitFirstReply()) {
      expire();
    }
  }

  /** Breaks the round unless it has completed meanwhile. */
  private void expire() {
    if (over() || expired) {
      return;
    }
    expired = true;
    String reason = session.options.owner() + " timed out after " + DurationText.display(timeout);
    if (participant == null && permit != null) {
      new RoundBreak(session, barrier, reason, RoundBreak.UNREAD).start();
      broken(reason);
    } else if (participant == null) {
      fail(
          new UnavailableException(
              "cannot join "
                  + barrier
                  + ": no lease could be created within "
                  + DurationText.display(elapsed())
                  + (lastError == null ? "" : ", last error: " + lastError.getMessage())));
    } else {
      participant.leave(reason);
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
    String reason = session.options.owner() + " cancelled its wait";
    if (participant != null) {
      participant.abandon(reason);
      return;
    }
    idle();
    if (outcome == LockListener.Outcome.CANCELLED) {
      new RoundBreak(session, barrier, reason, RoundBreak.UNREAD).start();
    }
  }

  @Override
  public void passed(int arrivalIndex) {
    complete(arrivalIndex);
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
