package io.holdfast.locks;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One {@code await} call on a barrier. Confined to the session's mailbox.
 */
final class BarrierWait extends TimedCall<Integer> implements Participant.Ending {
  private final NamedBarrier barrier;
  private final Backoff backoff;
  private @Nullable Participant participant;
  private @Nullable Throwable lastError;

  BarrierWait(LockClient client, NamedBarrier barrier, Duration timeout) {
    super(client, barrier.toString(), timeout);
    this.barrier = barrier;
    this.backoff = session.backoff();
  }

  @Override
  void begin() {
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
        this::hindered,
        this::noLease);
  }

  private void noLease(Throwable error) {
    if (Session.isPassing(error)) {
      hindered(error);
      session.after(backoff.next(), this::begin);
    } else {
      fail(error);
    }
  }

  /**
 * Breaks the round unless it has completed meanwhile.
 */
  @Override
  void timedOut() {
    if (participant == null) {
      fail(
          new UnavailableException(
              "there was no lease to come to "
                  + barrier
                  + " with, for "
                  + DurationText.of(timeout)
                  + (lastError == null ? "" : ", last error: " + lastError.getMessage())));
    } else {
      participant.leave(
          session.options.owner() + " has waited for " + DurationText.of(timeout) + " in vain");
      session.after(session.options.leaseTtl(), this::unknown);
    }
  }

  private void unknown() {
    fail(
        new IndeterminateException(
            "it is not known whether all have come to " + barrier + ": the store is out of reach"));
  }

  @Override
  void ended() {
    if (participant != null) {
      participant.abandon(session.options.owner() + " has given up");
    }
  }

  @Override
  public void passed(int place) {
    answer(place);
  }

  @Override
  public void broken(String why) {
    fail(new BarrierBrokenException(barrier.name(), why));
  }

  @Override
  public void failed(Throwable error) {
    fail(error);
  }

  private void hindered(Throwable error) {
    lastError = error;
  }
}
