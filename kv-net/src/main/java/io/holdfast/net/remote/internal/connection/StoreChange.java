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
  /** Longer than an election. */
  private static final Duration WAIT = Duration.ofSeconds(10);

  /** Applies if no round ends, because an unready node keeps closing the connection. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  /** Ends the repeated search if the other store has disappeared. */
  private static final Duration MAX_SEARCH = Duration.ofSeconds(20);

  private final Clock clock;

  /** The round that has skipped another store, and may still find the client's own. */
  private @Nullable ConnectRound<?> deciding;

  private @Nullable Long skippedNanos;
  private @Nullable Long allowedNanos;
  private boolean ownAnswered;

  StoreChange(Clock clock) {
    this.clock = clock;
  }

  /** Returns the state for a search that replaces this one's. The wait does not start again. */
  StoreChange continued() {
    var next = new StoreChange(clock);
    next.skippedNanos = skippedNanos;
    return next;
  }

  /** Records that the client's own store is running, though it may be unready. */
  void ownAnswered() {
    ownAnswered = true;
  }

  /** Returns whether the other store that {@code round} has found may be used now. */
  boolean tryAccept(ConnectRound<?> round) {
    if (isWithin(WAIT, allowedNanos)) {
      return true;
    }
    if (skippedNanos == null) {
      skippedNanos = clock.nanos();
    }
    if (deciding == null) {
      deciding = round;
    }
    return ownAnswered && !isWithin(MAX_WAIT, skippedNanos);
  }

  /** Returns whether the end of {@code round} allows the change, which then needs a new round. */
  boolean allowAfter(ConnectRound<?> round) {
    if (round != deciding || round.isPending()) {
      return false;
    }
    deciding = null;
    if (ownAnswered && isWithin(WAIT, skippedNanos)) {
      return false;
    }
    skippedNanos = null;
    allowedNanos = clock.nanos();
    return true;
  }

  /** Returns whether the search must continue by itself, since the client's calls may be rare. */
  boolean isPending() {
    return isWithin(MAX_SEARCH, skippedNanos) || isWithin(WAIT, allowedNanos);
  }

  private boolean isWithin(Duration time, @Nullable Long startNanos) {
    return startNanos != null && clock.nanos() - startNanos < time.toNanos();
  }
}
