package io.holdfast.locks.internal.hold;

import io.holdfast.locks.HoldState;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.session.LeaseValidity;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The lock-free state of a hold: held, then either released or lost. The first transition wins. A
 * release after the lease deadline or the maximum hold time counts as a loss.
 */
public final class HoldPhase {
  private static final HoldState HELD = new HoldState.Held();
  private static final HoldState RELEASED = new HoldState.Released();

  private final LeaseValidity validity;
  private final HoldClock holdClock;
  private final AtomicReference<HoldState> phase = new AtomicReference<>(HELD);

  public HoldPhase(LeaseValidity validity, HoldClock holdClock) {
    this.validity = validity;
    this.holdClock = holdClock;
  }

  boolean held() {
    return isHeld() && holdClock.ended() == null && validity.held();
  }

  /** Returns the state, first recording a loss if a deadline has passed. */
  HoldState now() {
    LossReason ended = isHeld() ? ended() : null;
    if (ended != null) {
      lose(ended);
    }
    return Objects.requireNonNull(phase.get());
  }

  /** Returns null if this call released the hold, or else the existing final state. */
  public @Nullable HoldState release() {
    boolean released = now() instanceof HoldState.Held && phase.compareAndSet(HELD, RELEASED);
    return released ? null : phase.get();
  }

  /** Returns whether this call ended the hold. */
  boolean lose(LossReason reason) {
    return phase.compareAndSet(HELD, new HoldState.Lost(reason));
  }

  private @Nullable LossReason ended() {
    LossReason ended = validity.ended();
    return ended == null ? holdClock.ended() : ended;
  }

  private boolean isHeld() {
    return phase.get() instanceof HoldState.Held;
  }
}
