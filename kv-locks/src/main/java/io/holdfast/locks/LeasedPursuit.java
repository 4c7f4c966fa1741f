package io.holdfast.locks;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Defers an attempt until the session's lease is ready. Confined to the session's mailbox. */
final class LeasedPursuit implements Pursuit {
  private final Session session;
  private final AttemptEnding ending;
  private final Function<Lease, Pursuit> attempt;
  private @Nullable Pursuit begun;
  private boolean over;

  LeasedPursuit(Session session, AttemptEnding ending, Function<Lease, Pursuit> attempt) {
    this.session = session;
    this.ending = ending;
    this.attempt = attempt;
  }

  @Override
  public void start() {
    var lease = session.lease();
    lease.whenReady(() -> begin(lease), ending::hindered, this::noLease);
  }

  private void begin(Lease lease) {
    if (!over) {
      begun = attempt.apply(lease);
      begun.start();
    }
  }

  private void noLease(Throwable error) {
    if (over) {
      return;
    }
    over = true;
    if (Session.isPassing(error)) {
      ending.hindered(error);
      ending.gone();
    } else {
      ending.failed(error);
    }
  }

  @Override
  public void giveUp() {
    over = true;
    if (begun != null) {
      begun.giveUp();
    }
  }
}
