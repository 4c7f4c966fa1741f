package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link ServerSearch} may settle for another store than the client's own: after a
 * whole round without an answer from its own, or once its own has stayed unready for 10 s. Not
 * thread-safe.
 */
final class StoreChange {
  private enum State {
    /** No other store has been found. */
    NO_OTHER_STORE,
    /** Another store was skipped, because the client's own may still be found. */
    WAITING_FOR_OWN,
    /** The wait is over, and another store is accepted for {@link StoreChange#ALLOWED_FOR}. */
    CHANGE_ALLOWED
  }

  /** How long the client's own store may stay unready. Longer than an election. */
  private static final Duration UNREADY_WAIT = Duration.ofSeconds(10);

  /** Applies if no round ends, because an unready node keeps closing the connection. */
  private static final Duration MAX_UNREADY_WAIT = Duration.ofSeconds(15);

  /** Ends the repeated search if the other store has disappeared. */
  private static final Duration MAX_SEARCH = Duration.ofSeconds(20);

  /** How long new rounds may accept another store, before the wait starts again. */
  private static final Duration ALLOWED_FOR = Duration.ofSeconds(10);

  private final Clock clock;
  private State state = State.NO_OTHER_STORE;

  /** When the current state began. */
  private long enteredNanos;

  /** The round that has skipped another store, and may still find the client's own. */
  private @Nullable ConnectRound<?> decidingRound;

  private boolean ownAnswered;

  StoreChange(Clock clock) {
    this.clock = clock;
  }

  /** Returns the state for a search that replaces this one's. The wait does not start again. */
  StoreChange continued() {
    var next = new StoreChange(clock);
    if (state == State.WAITING_FOR_OWN) {
      next.state = state;
      next.enteredNanos = enteredNanos;
    }
    return next;
  }

  /** Records that the client's own store is running, though it may be unready. */
  void ownAnswered() {
    ownAnswered = true;
  }

  /** Returns whether the other store that {@code round} has found may be used now. */
  boolean tryAccept(ConnectRound<?> round) {
    if (isChangeAllowed()) {
      return true;
    }
    if (state != State.WAITING_FOR_OWN) {
      enter(State.WAITING_FOR_OWN);
    }
    if (decidingRound == null) {
      decidingRound = round;
    }
    return ownAnswered && !enteredWithin(MAX_UNREADY_WAIT);
  }

  /** Returns whether the end of {@code round} allows the change, which then needs a new round. */
  boolean allowAfter(ConnectRound<?> round) {
    if (round != decidingRound || round.expectsResult()) {
      return false;
    }
    decidingRound = null;
    if (ownAnswered && enteredWithin(UNREADY_WAIT)) {
      return false;
    }
    enter(State.CHANGE_ALLOWED);
    return true;
  }

  /** Returns whether the search must continue by itself, since the client's calls may be rare. */
  boolean isPending() {
    return (state == State.WAITING_FOR_OWN && enteredWithin(MAX_SEARCH)) || isChangeAllowed();
  }

  private boolean isChangeAllowed() {
    return state == State.CHANGE_ALLOWED && enteredWithin(ALLOWED_FOR);
  }

  private void enter(State next) {
    enteredNanos = clock.nanos();
    state = next;
  }

  private boolean enteredWithin(Duration time) {
    return clock.nanos() - enteredNanos < time.toNanos();
  }
}
