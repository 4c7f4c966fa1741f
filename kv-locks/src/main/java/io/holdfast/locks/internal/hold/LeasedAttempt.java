package io.holdfast.locks.internal.hold;

import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Defers an attempt until the session's lease is ready. Confined to the session's mailbox. */
public final class LeasedAttempt implements AcquireAttempt {
  private final Session session;
  private final AttemptListener listener;
  private final Function<SessionLease, AcquireAttempt> attempt;
  private @Nullable AcquireAttempt begun;
  private boolean over;

  public LeasedAttempt(
      Session session, AttemptListener listener, Function<SessionLease, AcquireAttempt> attempt) {
    this.session = session;
    this.listener = listener;
    this.attempt = attempt;
  }

  @Override
  public void start() {
    var lease = session.lease();
    lease.whenReady(() -> begin(lease), listener::retrying, this::noLease);
  }

  private void begin(SessionLease lease) {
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
    if (Session.isRetryable(error)) {
      listener.retrying(error);
      listener.restart();
    } else {
      listener.failed(error);
    }
  }

  @Override
  public void cancel(Runnable sealed) {
    over = true;
    if (begun == null) {
      sealed.run();
    } else {
      begun.cancel(sealed);
    }
  }
}
