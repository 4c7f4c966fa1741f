package io.holdfast.spring.internal.registry;

import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** The holds of one registry, so that any thread can renew them. Thread-safe. */
final class Renewals {
  private final ConcurrentMap<String, Hold> holds = new ConcurrentHashMap<>();
  private volatile boolean automatic;

  /** Returns whether a TTL never ends a new hold, as with a renewal scheduler. */
  boolean isAutomatic() {
    return automatic;
  }

  void setAutomatic(boolean on) {
    automatic = on;
  }

  /** Remembers a hold until it ends. A thread that has lost its hold may call this late. */
  @SuppressWarnings("ReferenceEquality")
  void add(Hold hold) {
    if (holds.get(hold.name()) == hold) {
      return;
    }
    holds.merge(
        hold.name(), hold, (one, other) -> one.token().compareTo(other.token()) > 0 ? one : other);
    hold.onState(state -> {
      if (state instanceof HoldState.Released || state instanceof HoldState.Lost) {
        holds.remove(hold.name(), hold);
      }
    });
  }

  /** Returns the newest hold of a lock, which may have just ended. */
  Optional<Hold> hold(String name) {
    return Optional.ofNullable(holds.get(name));
  }
}
