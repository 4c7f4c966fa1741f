package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Entry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers of one client that request one lock in the same way, oldest first; see "Overload" in
 * {@code docs/contributing/lock-protocol.md}. Confined to the session's mailbox.
 *
 * <p>Normally each caller has its own {@link AcquireLoop}, and thus its own ticket in the store.
 * That fails if the store's queue takes longer to serve than callers wait: each ticket reaches the
 * head just as its caller gives up, and the grant is wasted. The sign of this <em>overload</em> is
 * a <em>miss</em>: the oldest caller gives up although the lock is available or has changed hands.
 *
 * <p>After a few misses the callers share the loops, so that a ticket keeps its position when a
 * caller leaves. There is then at least one loop, and at most one per caller. Either way a waiting
 * caller has a loop working for it, and a grant finds a caller.
 */
final class CallerQueue {
  /** How often the oldest caller must miss the lock before the callers share their loops. */
  private static final int MISSES_FOR_OVERLOAD = 3;

  /** During an overload, no loop is added beyond this many, which keep the store's queue filled. */
  private static final int SHARED_LOOPS = 4;

  /** An overload is over when the oldest caller has not given up for this long. */
  private static final long RECOVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final Admission admission;
  private final Acquisition.Request firstRequest;
  private final Consumer<CallerQueue> onEmpty;
  private final Set<Waiter> callers = new LinkedHashSet<>();

  /**
   * The callers that wait for room among the client's requests, and know nothing about the lock
   * yet.
   */
  private final Set<Waiter> unsent = new LinkedHashSet<>();

  /** The misses since the queue last {@linkplain #hasRecovered recovered}. */
  private int misses;

  /** When the oldest caller last missed the lock or, in an overload, gave up for any reason. */
  private long lastGiveUpNanos;

  // How long the last caller that gave up as the oldest had waited, and its timeout.
  private long lastWaitNanos;
  private long lastTimeoutNanos;

  /** The number of callers that have entered. */
  private long entered;

  /** The last hold that any loop has read. Most callers send no read of their own. */
  private @Nullable Entry blocker;

  /** The number of the first caller that entered after {@link #blocker} was seen to end. */
  private long firstUnblocked;

  /** Null until an overload begins. */
  private @Nullable SharedLoops shared;

  CallerQueue(
      Admission admission, Acquisition.Request firstRequest, Consumer<CallerQueue> onEmpty) {
    this.admission = admission;
    this.firstRequest = firstRequest;
    this.onEmpty = onEmpty;
  }

  Admission.Place enter(Acquisition.Request request, Caller caller) {
    var waiter = new Waiter(request, caller);
    callers.add(waiter);
    if (shared == null) {
      waiter.ownLoop.start();
      if (waiter.ownLoop.isUnsent()) {
        unsent.add(waiter);
      }
    } else {
      shared.refill();
      // The overload shows that the lock is contended, so the caller needs no reply of its own.
      caller.queued();
    }
    return waiter;
  }

  /**
   * Retires this queue if an overload has just ended, and returns whether it did. The present
   * callers then get a loop each, and later ones need a new queue.
   */
  boolean retireIfRecovered() {
    if (shared == null || !hasRecovered()) {
      return false;
    }
    shared.limit = Integer.MAX_VALUE;
    shared.refill();
    return true;
  }

  private boolean hasRecovered() {
    return nanos() - lastGiveUpNanos > RECOVERY_NANOS;
  }

  private void onMiss() {
    misses = hasRecovered() ? 1 : misses + 1;
    lastGiveUpNanos = nanos();
    // A shared ticket must not name the thread of one caller.
    var anonymous = firstRequest.anonymous();
    if (misses >= MISSES_FOR_OVERLOAD && shared == null && anonymous != null) {
      shared = new SharedLoops(anonymous);
      unsent.clear();
      List.copyOf(callers).forEach(waiter -> waiter.caller.queued());
    }
  }

  private void noteBlocker(Entry hold) {
    blocker = hold;
    firstUnblocked = Long.MAX_VALUE;
  }

  private void noteEnd(boolean granted) {
    if (granted) {
      firstUnblocked = Math.min(firstUnblocked, entered);
    }
  }

  private long nanos() {
    return admission.session.clock.nanos();
  }

  private Waiter oldest() {
    return callers.iterator().next();
  }

  private Caller remove(Waiter waiter) {
    callers.remove(waiter);
    unsent.remove(waiter);
    if (callers.isEmpty()) {
      onEmpty.accept(this);
    }
    return waiter.caller;
  }

  /** One caller, and the owner of its loop until the loops are shared. */
  private final class Waiter implements Admission.Place, AcquireLoop.Owner {
    final Caller caller;
    final AcquireLoop ownLoop;
    private final long enteredNanos = nanos();
    private final long number = entered++;

    Waiter(Acquisition.Request request, Caller caller) {
      this.caller = caller;
      this.ownLoop = new AcquireLoop(admission, request, this);
    }

    @Override
    public void leave(Runnable removed) {
      if (!callers.contains(this)) {
        removed.run();
        return;
      }
      boolean wasOldest = oldest() == this;
      if (wasOldest) {
        lastWaitNanos = nanos() - enteredNanos;
        lastTimeoutNanos = caller.timeoutNanos();
      }
      remove(this);
      if (shared == null) {
        // The loop runs the callback only if the lock was free or changed hands meanwhile.
        ownLoop.cancel(wasOldest ? CallerQueue.this::onMiss : () -> {}, removed);
      } else {
        lastGiveUpNanos = wasOldest ? nanos() : lastGiveUpNanos;
        shared.trim(removed);
      }
    }

    @Override
    public @Nullable Entry blocker() {
      return number < firstUnblocked ? blocker : null;
    }

    /**
     * Guesses whether a grant would be wasted on this caller. Its timeout does not tell, because
     * callers also give up by cancelling. But callers of one lock tend to be alike, so this one
     * probably leaves after about the same wait as the last, unless its timeout is much longer. A
     * wrong guess changes only who is served next.
     */
    boolean isAboutToLeave(long now) {
      if (caller.hasLeft()) {
        return true;
      }
      long waitedNanos = now - enteredNanos;
      boolean similarWait = Math.abs(waitedNanos - lastWaitNanos) < lastWaitNanos / 4;
      return similarWait && caller.timeoutNanos() / 2 < lastTimeoutNanos;
    }

    @Override
    public Caller caller() {
      return caller;
    }

    @Override
    public void sending() {
      unsent.remove(this);
      if (caller.hasLeft()) {
        leave(() -> {});
      }
    }

    @Override
    public void queued() {
      caller.queued();
      // The reply holds for the callers that have sent nothing yet too.
      var behind = List.copyOf(unsent);
      unsent.clear();
      behind.forEach(waiter -> waiter.caller.queued());
    }

    @Override
    public void sawHolder(Entry hold) {
      noteBlocker(hold);
    }

    @Override
    public Caller ended(AcquireLoop loop, boolean granted) {
      noteEnd(granted);
      return remove(this);
    }
  }

  /** The loops of an overloaded queue, oldest first. */
  private final class SharedLoops implements AcquireLoop.Owner {
    private final Acquisition.Request anonymous;
    private final Deque<AcquireLoop> loops = new ArrayDeque<>();
    int limit = SHARED_LOOPS;

    /** Takes over the callers' loops, whose tickets keep their positions in the store. */
    SharedLoops(Acquisition.Request anonymous) {
      this.anonymous = anonymous;
      for (Waiter waiter : callers) {
        waiter.ownLoop.passTo(this);
        loops.add(waiter.ownLoop);
      }
    }

    private int wanted() {
      return Math.min(limit, callers.size());
    }

    void refill() {
      while (loops.size() < wanted()) {
        var loop = new AcquireLoop(admission, anonymous, this);
        loops.add(loop);
        loop.start();
      }
    }

    /** Cancels the newest loop, so that the head of the store's queue stays in place. */
    void trim(Runnable removed) {
      if (loops.size() > wanted()) {
        loops.removeLast().cancel(() -> {}, removed);
      } else {
        removed.run();
      }
    }

    @Override
    public void sawHolder(Entry hold) {
      noteBlocker(hold);
    }

    @Override
    public Caller ended(AcquireLoop loop, boolean granted) {
      noteEnd(granted);
      loops.remove(loop);
      Caller caller = remove(granted ? nextHolder() : oldest());
      refill();
      return caller;
    }

    /** Returns the oldest caller that will stay to use the lock, or else the newest. */
    private Waiter nextHolder() {
      long now = nanos();
      var each = callers.iterator();
      Waiter waiter = each.next();
      while (each.hasNext() && waiter.isAboutToLeave(now)) {
        waiter = each.next();
      }
      return waiter;
    }
  }
}
