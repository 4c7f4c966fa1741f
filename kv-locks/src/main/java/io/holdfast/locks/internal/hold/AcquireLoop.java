package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * Makes consecutive attempts to obtain one grant, each through the acquire window, until one ends
 * for good or the loop is cancelled. An attempt that has to wait writes a ticket, so a loop stands
 * for one position in the store's queue. Confined to the session's mailbox.
 */
final class AcquireLoop implements AttemptListener {
  /** Decides for whom a loop works. */
  interface Owner {
    /** Returns the caller that has this loop to itself, or null. */
    default @Nullable Caller caller() {
      return null;
    }

    /** Called before each attempt. It may cancel the loop. */
    default void sending() {}

    /** See {@link Caller#queued}. */
    default void queued() {}

    /** See {@link AttemptListener#sawHolder}. */
    void sawHolder(Entry hold);

    /** Removes the loop and a caller, and returns that caller, which receives the outcome. */
    Caller ended(AcquireLoop loop, boolean granted);
  }

  private enum Phase {
    /** Waits for the window, or pauses before the next attempt. */
    UNSENT,
    /** Occupies the window until the store answers. */
    SENT,
    /** Waits in the store's queue, outside the window. */
    QUEUED,
    OVER
  }

  private final Session session;
  private final WindowBacklog backlog;
  private final Acquisition.Request request;
  private final Backoff backoff;
  private Owner owner;
  private Phase phase = Phase.UNSENT;
  private @Nullable AcquireAttempt attempt;
  private FairLimiter.@Nullable Permit permit;
  private long sentNanos;
  private Scheduler.Cancellation pause = () -> {};
  private Runnable onMiss = () -> {};

  AcquireLoop(Admission admission, Acquisition.Request request, Owner owner) {
    this.session = admission.session;
    this.backlog = admission.backlog;
    this.request = request;
    this.backoff = session.backoff();
    this.owner = owner;
  }

  void passTo(Owner next) {
    owner = next;
  }

  boolean isUnsent() {
    return phase == Phase.UNSENT;
  }

  void start() {
    if (isUnsent()) {
      permit = session.windows.acquires().submit(request.name(), this::send);
    }
  }

  private void send(FairLimiter.Permit admitted) {
    permit = admitted;
    owner.sending();
    if (isUnsent()) {
      phase = Phase.SENT;
      sentNanos = session.clock.nanos();
      attempt = request.attempt(session, this);
      attempt.start();
    }
  }

  /**
   * Ends the loop. {@code missed} runs later if this was a {@linkplain AttemptListener#missed
   * miss}, and {@code removed} when nothing of the loop is left in the store.
   */
  void cancel(Runnable missed, Runnable removed) {
    phase = Phase.OVER;
    onMiss = missed;
    pause.cancel();
    // Until it is sealed, the attempt costs the store as much as a live one.
    Runnable sealed =
        () -> {
          leaveWindow();
          removed.run();
        };
    if (attempt == null) {
      sealed.run();
    } else {
      attempt.cancel(sealed);
    }
  }

  private void leaveWindow() {
    if (permit != null) {
      // Queued behind the current step, so that the next attempt does not start in its middle.
      session.run(permit::release);
      permit = null;
    }
  }

  private void answered(Phase next) {
    if (phase == Phase.SENT) {
      backlog.occupied(session.clock.nanos() - sentNanos);
    }
    phase = next;
    leaveWindow();
  }

  @Override
  public void granted(Granted granted, FencingToken token, long revision) {
    answered(Phase.OVER);
    owner.ended(this, true).granted(granted, token, revision);
  }

  @Override
  public void busy() {
    answered(Phase.OVER);
    owner.ended(this, false).busy();
  }

  @Override
  public void failed(Throwable error) {
    if (phase != Phase.OVER) {
      phase = Phase.OVER;
      leaveWindow();
      owner.ended(this, false).failed(error);
    }
  }

  @Override
  public void restart() {
    if (phase != Phase.OVER) {
      phase = Phase.UNSENT;
      attempt = null;
      leaveWindow();
      pause = session.after(backoff.next(), this::start);
    }
  }

  @Override
  public void queued() {
    if (phase == Phase.SENT || phase == Phase.QUEUED) {
      // First, so that callers whose time is up leave before the window lets them send.
      owner.queued();
      answered(Phase.QUEUED);
    }
  }

  @Override
  public void retrying(Throwable error) {
    Caller caller = owner.caller();
    if (caller != null) {
      caller.retrying(error);
    }
  }

  @Override
  public void sawHolder(Entry hold) {
    owner.sawHolder(hold);
  }

  @Override
  public void missed() {
    onMiss.run();
  }

  @Override
  public boolean isShared() {
    return owner.caller() == null;
  }

  @Override
  public boolean hasLeft() {
    Caller caller = owner.caller();
    return caller != null && caller.hasLeft();
  }

  @Override
  public long timeoutNanos() {
    Caller caller = owner.caller();
    return caller == null ? Long.MAX_VALUE : caller.timeoutNanos();
  }
}
