package io.holdfast.locks;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the holds of {@code whileHeld} and {@link ThreadOwnedLock} by thread. Each thread accesses
 * only its own entries.
 */
final class ThreadHolds {
  private final ConcurrentMap<Place, OwnHold> holds = new ConcurrentHashMap<>();

  private record Place(Thread thread, String lock) {}

  /** The API through which the thread acquired its hold. */
  enum Way {
    GUARDED_SECTION,
    LOCK_VIEW
  }

  /** One thread's hold of one lock. Confined to that thread. */
  static final class OwnHold {
    final MutexHandle held;
    final Way way;
    private final LoggedHold logged;

    /** An enclosing hold of the same lock that has ended but was not exited yet. */
    private @Nullable OwnHold outer;

    private int entries = 1;

    private OwnHold(MutexHandle held, Way way, @Nullable OwnHold outer) {
      this.held = held;
      this.way = way;
      this.logged = LoggedHold.begin(held.name(), held.token());
      this.outer = outer;
    }

    /** Returns whether the hold was released or lost. */
    boolean isOver() {
      HoldState now = held.state();
      return now instanceof HoldState.Released || now instanceof HoldState.Lost;
    }

    void enterAgain() {
      entries++;
    }

    /** Returns true for the outermost exit. */
    boolean exit() {
      return --entries == 0;
    }

    /** Returns this chain of holds without {@code left}. */
    private @Nullable OwnHold without(OwnHold left) {
      if (this == left) {
        return outer;
      }
      outer = outer == null ? null : outer.without(left);
      return this;
    }
  }

  /** Returns the calling thread's innermost hold of {@code lock}, or null. */
  @Nullable OwnHold mine(String lock) {
    return holds.get(here(lock));
  }

  /** Assigns a hold to the calling thread. */
  OwnHold enter(MutexHandle held, Way way) {
    var own = new OwnHold(held, way, mine(held.name()));
    holds.put(here(held.name()), own);
    return own;
  }

  /** Removes one of the calling thread's holds, not necessarily the innermost. */
  void leave(OwnHold left) {
    left.logged.end();
    holds.computeIfPresent(here(left.held.name()), (place, inner) -> inner.without(left));
  }

  /** Throws if the calling thread would wait for its own hold. */
  void checkMayWait(String lock) {
    OwnHold own = mine(lock);
    if (own != null && !own.isOver()) {
      throw new SelfDeadlockException(
          lock, own.held.token(), "use the existing hold or release it first");
    }
  }

  private static Place here(String lock) {
    return new Place(Thread.currentThread(), lock);
  }
}
