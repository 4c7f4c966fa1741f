package io.holdfast.locks.internal.hold;

import io.holdfast.locks.HoldState;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.SelfDeadlockException;
import io.holdfast.locks.ThreadOwnedLock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the holds of {@code whileHeld} and {@link ThreadOwnedLock} by thread. Each thread accesses
 * only its own entries.
 */
public final class ThreadHolds {
  private final ConcurrentMap<Key, OwnHold> holds = new ConcurrentHashMap<>();

  private record Key(Thread thread, String lock) {}

  /** The API through which the thread acquired its hold. */
  public enum Source {
    GUARDED_SECTION,
    LOCK_VIEW
  }

  /** One thread's hold of one lock. Confined to that thread. */
  public static final class OwnHold {
    public final MutexHandle held;
    public final Source source;
    private final MdcScope logged;

    /** An enclosing hold of the same lock that has ended but was not exited yet. */
    private @Nullable OwnHold outer;

    private int entries = 1;

    private OwnHold(MutexHandle held, Source source, @Nullable OwnHold outer) {
      this.held = held;
      this.source = source;
      this.logged = MdcScope.begin(held.name(), held.token());
      this.outer = outer;
    }

    /** Returns whether the hold was released or lost. */
    boolean isOver() {
      HoldState now = held.state();
      return now instanceof HoldState.Released || now instanceof HoldState.Lost;
    }

    public void enterAgain() {
      entries++;
    }

    /** Returns true for the outermost exit. */
    public boolean exit() {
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
  public @Nullable OwnHold current(String lock) {
    return holds.get(here(lock));
  }

  /** Assigns a hold to the calling thread. */
  public OwnHold enter(MutexHandle held, Source source) {
    var own = new OwnHold(held, source, current(held.name()));
    holds.put(here(held.name()), own);
    return own;
  }

  /** Removes one of the calling thread's holds, not necessarily the innermost. */
  public void leave(OwnHold left) {
    left.logged.end();
    holds.computeIfPresent(here(left.held.name()), (place, inner) -> inner.without(left));
  }

  /** Throws if the calling thread would wait for its own hold. */
  public void checkMayWait(String lock) {
    OwnHold own = current(lock);
    if (own != null && !own.isOver()) {
      throw new SelfDeadlockException(
          lock, own.held.token(), "use the existing hold or release it first");
    }
  }

  private static Key here(String lock) {
    return new Key(Thread.currentThread(), lock);
  }
}
