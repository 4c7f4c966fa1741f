package io.holdfast.locks.internal.hold;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.internal.session.SessionLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The pending {@code ensureHeldFor} calls of one hold. Confined to the session's mailbox. */
final class RenewalWaiters {
  private final HeldLock held;
  private final SessionLease lease;
  private final HoldClock holdClock;
  private final List<Runnable> waiting = new ArrayList<>();

  RenewalWaiters(HeldLock held, SessionLease lease, HoldClock holdClock) {
    this.held = held;
    this.lease = lease;
    this.holdClock = holdClock;
  }

  /**
   * Completes {@code ensured} when the hold is safe for {@code least}, or fails it when the hold
   * ends.
   */
  void ensure(Duration least, CompletableFuture<Void> ensured) {
    if (held.isOver()) {
      ensured.completeExceptionally(held.notHeld());
    } else if (holdClock.atMost(least).compareTo(least) < 0) {
      ensured.completeExceptionally(tooShort(least));
    } else if (lease.validity().remaining().compareTo(least) >= 0) {
      ensured.complete(null);
    } else {
      waiting.add(() -> ensure(least, ensured));
      lease.renewEarly();
    }
  }

  private InvalidArgumentException tooShort(Duration least) {
    return new InvalidArgumentException(
        "lock '"
            + held.name()
            + "' cannot be ensured for "
            + DurationText.of(least)
            + ": its maximum hold time ends earlier");
  }

  /** Rechecks the pending calls after a renewal or the end of the hold. */
  void recheck() {
    var looking = List.copyOf(waiting);
    waiting.clear();
    looking.forEach(Runnable::run);
  }
}
