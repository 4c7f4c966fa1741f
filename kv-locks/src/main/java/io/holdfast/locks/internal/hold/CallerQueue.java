package io.holdfast.locks.internal.hold;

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
  private final Set<Entry> callers = new LinkedHashSet<>();

  /**
   * The callers that wait for room among the client's requests, and know nothing about the lock
   * yet.
   */
  private final Set<Entry> unsent = new LinkedHashSet<>();

  /** The misses since the queue last {@linkplain #hasRecovered recovered}. */
  private int misses;

  /** When the oldest caller last missed the lock or, in an overload, gave up for any reason. */
  private long lastGiveUpNanos;

  // How long the last caller that gave up as the oldest had waited, and its timeout.
  private long lastWaitNanos;
  private long lastTimeoutNanos;

  /** Null until an overload begins. */
  private @Nullable SharedLoops shared;

  CallerQueue(
      Admission admission, Acquisition.Request firstRequest, Consumer<CallerQueue> onEmpty) {
    this.admission = admission;
    this.firstRequest = firstRequest;
    this.onEmpty = onEmpty;
  }

  Admission.Place enter(Acquisition.Request request, Caller caller) {
    var entry = new Entry(request, caller);
    callers.add(entry);
    if (shared == null) {
      entry.ownLoop.start();
      if (entry.ownLoop.isUnsent()) {
        unsent.add(entry);
      }
    } else {
      shared.refill();
      // The overload shows that the lock is contended, so the caller needs no reply of its own.
      caller.queued();
    }
    return entry;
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
      List.copyOf(callers).forEach(entry -> entry.caller.queued());
    }
  }

  private long nanos() {
    return admission.session.clock.nanos();
  }

  private Entry oldest() {
    return callers.iterator().next();
  }

  private Caller remove(Entry entry) {
    callers.remove(entry);
    unsent.remove(entry);
    if (callers.isEmpty()) {
      onEmpty.accept(this);
    }
    return entry.caller;
  }

  /** One caller, and the owner of its loop until the loops are shared. */
  private final class Entry implements Admission.Place, AcquireLoop.Owner {
    final Caller caller;
    final AcquireLoop ownLoop;
    private final long enteredNanos = nanos();

    Entry(Acquisition.Request request, Caller caller) {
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
      behind.forEach(entry -> entry.caller.queued());
    }

    @Override
    public Caller ended(AcquireLoop loop, boolean granted) {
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
      for (Entry entry : callers) {
        entry.ownLoop.passTo(this);
        loops.add(entry.ownLoop);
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
    public Caller ended(AcquireLoop loop, boolean granted) {
      loops.remove(loop);
      Caller caller = remove(granted ? nextHolder() : oldest());
      refill();
      return caller;
    }

    /** Returns the oldest caller that will stay to use the lock, or else the newest. */
    private Entry nextHolder() {
      long now = nanos();
      var each = callers.iterator();
      Entry entry = each.next();
      while (each.hasNext() && entry.isAboutToLeave(now)) {
        entry = each.next();
      }
      return entry;
    }
  }
}
