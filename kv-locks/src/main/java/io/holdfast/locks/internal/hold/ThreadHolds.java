package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.MdcScope;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.SelfDeadlockException;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.internal.protocol.RequesterId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the holds of {@code whileHeld}, {@link ThreadOwnedLock} and multi-locks by thread. Each
 * thread accesses only its own holds. Holds that end without an unlock, and threads that end, are
 * swept out whenever their table has doubled.
 */
public final class ThreadHolds {
  /** How many ended holds of a thread survive a sweep, so that it still learns of their loss. */
  private static final int ENDED_HOLDS_KEPT = 16;

  private final ConcurrentMap<Thread, Owned> threads = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, MultiLockPart> multiLockParts = new ConcurrentHashMap<>();
  private volatile int sweepThreadsAt = ENDED_HOLDS_KEPT;

  private record Key(Source source, String lock) {}

  private record MultiLockPart(HeldLock held, RequesterId requester) {}

  /** The API through which the thread acquired its hold. */
  public enum Source {
    SECTION,
    MUTEX_VIEW,
    READ_VIEW,
    WRITE_VIEW
  }

  /** One thread's hold of one lock. Confined to that thread. */
  public static final class OwnHold {
    final Hold held;
    private final Key key;
    private final MdcScope logged;
    int entries = 1;

    /** Whether the thread was told that it no longer holds the lock, and so may never unlock it. */
    private boolean disowned;

    private OwnHold(Hold held, Source source) {
      this.held = held;
      this.key = new Key(source, held.name());
      this.logged = MdcScope.ofHold(held.name(), held.token());
    }

    /** Returns whether the hold was released or lost. */
    boolean isOver() {
      HoldState now = held.state();
      return now instanceof HoldState.Released || now instanceof HoldState.Lost;
    }

    boolean isDisowned() {
      return disowned;
    }

    void disown() {
      disowned = true;
      logged.close();
    }
  }

  /** The holds of one thread, oldest first. Confined to that thread. */
  private static final class Owned {
    final Map<Key, OwnHold> holds = new LinkedHashMap<>();
    private int sweepAt = 2 * ENDED_HOLDS_KEPT;

    void add(OwnHold own) {
      OwnHold replaced = holds.remove(own.key);
      // An enclosing section is still running, and ends its own scope.
      if (replaced != null && own.key.source != Source.SECTION) {
        replaced.logged.close();
      }
      holds.put(own.key, own);
      if (holds.size() >= sweepAt) {
        List<OwnHold> ended = holds.values().stream().filter(OwnHold::isOver).toList();
        ended.subList(0, Math.max(0, ended.size() - ENDED_HOLDS_KEPT)).forEach(this::remove);
        sweepAt = 2 * Math.max(ENDED_HOLDS_KEPT, holds.size());
      }
    }

    void remove(OwnHold own) {
      own.logged.close();
      holds.remove(own.key, own);
    }
  }

  /** Returns the calling thread's hold of {@code lock}, or null. It may have ended. */
  @Nullable OwnHold current(String lock, Source source) {
    Owned owned = threads.get(Thread.currentThread());
    return owned == null ? null : owned.holds.get(new Key(source, lock));
  }

  /** Assigns a hold to the calling thread, in place of an ended one of the same lock and source. */
  public OwnHold enter(Hold held, Source source) {
    var own = new OwnHold(held, source);
    threads.computeIfAbsent(Thread.currentThread(), thread -> new Owned()).add(own);
    if (threads.size() >= sweepThreadsAt) {
      threads.keySet().removeIf(thread -> !thread.isAlive());
      sweepThreadsAt = Math.max(ENDED_HOLDS_KEPT, 2 * threads.size());
    }
    return own;
  }

  /** Removes one of the calling thread's holds, not necessarily the innermost. */
  public void leave(OwnHold left) {
    left.logged.close();
    Owned owned = threads.get(Thread.currentThread());
    if (owned != null) {
      owned.remove(left);
      if (owned.holds.isEmpty()) {
        threads.remove(Thread.currentThread());
      }
    }
  }

  /** Records that a multi-lock took a mutex for a blocking call. Runs in the mailbox. */
  public void addMultiLockPart(HeldLock held, RequesterId requester) {
    if (!requester.equals(RequesterId.UNKNOWN) && !held.isOver()) {
      multiLockParts.put(held.name(), new MultiLockPart(held, requester));
    }
  }

  void removeMultiLockPart(HeldLock ended) {
    multiLockParts.computeIfPresent(ended.name(), (name, part) -> part.held == ended ? null : part);
  }

  /** Throws if the calling thread would wait for its own hold of a mutex. */
  public void checkMayWait(String lock) {
    for (Source source : List.of(Source.SECTION, Source.MUTEX_VIEW)) {
      OwnHold own = current(lock, source);
      if (own != null && !own.isOver()) {
        throw new SelfDeadlockException(
            lock, own.held.token(), "use the existing hold or release it first");
      }
    }
  }

  /**
   * Returns the hold of a mutex that the calling thread acquired through a multi-lock, or null.
   * Waiting for it is legal, because the thread may have passed the multi-lock to another.
   */
  public @Nullable Hold multiLockPart(String lock) {
    MultiLockPart part = multiLockParts.get(lock);
    return part != null && part.requester.equals(RequesterId.thisThread()) ? part.held : null;
  }
}
