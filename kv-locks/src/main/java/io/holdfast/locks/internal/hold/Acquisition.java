package io.holdfast.locks.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.session.LockListener;
import io.holdfast.locks.internal.session.PendingCall;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One acquire call. Makes consecutive attempts until the lock is granted or the deadline passes.
 * Confined to the session's mailbox.
 *
 * @param <T> the result type
 */
public final class Acquisition<T> extends PendingCall<T>
    implements AttemptListener, OverloadGate.Caller {
  /** Converts the outcome to the caller's result. */
  public interface ResultMapper<T> {
    T granted(MutexHandle held);

    /**
     * Handles a lock that was not granted. A non-null {@code lastError} means that the store was
     * unreachable, so the state of the lock is unknown.
     */
    T notGranted(@Nullable Throwable lastError);
  }

  /** Describes the lock to acquire. */
  public interface Request {

    String name();

    /** Describes the lock for error messages. */
    default String description() {
      return "lock '" + name() + "'";
    }

    /** Explains why a waiter timed out although the store was reachable. */
    default String blockedReason() {
      return "it is held by another owner or has earlier waiters";
    }

    /** Distinguishes the ways to request one lock, such as reading and writing. */
    default String mode() {
      return "";
    }

    /** Returns whether the request waits for an unavailable lock. */
    default boolean queueing() {
      return false;
    }

    /** Identifies the queue in which the request waits now. */
    default String queue() {
      return description();
    }

    /** Identifies all queues in which the request may have to wait. */
    default List<String> queues() {
      return List.of(queue());
    }

    /** Returns the minimum and maximum hold times. */
    default HoldTimes times() {
      return HoldTimes.ANY;
    }

    /** Creates an attempt without starting it. */
    AcquireAttempt attempt(Session session, AttemptListener ending);
  }

  private final HoldRegistry registry;

  private final Request acquireRequest;
  private final ResultMapper<T> mapper;
  private final Backoff backoff;
  private final OverloadControl overload;
  private LockListener.Span wait = LockListener.Span.NONE;
  private @Nullable AcquireAttempt attempt;
  private FairLimiter.@Nullable Permit window;

  /** Whether the attempt has started and still counts against the window. */
  private boolean inWindow;

  private long windowNanos;
  private @Nullable OverloadGate gate;
  private OverloadGate.@Nullable Place place;
  private @Nullable String contentionKey;

  /** Whether the store has shown that others hold the lock or wait ahead of this caller. */
  private boolean contended;

  private @Nullable Throwable lastError;

  public Acquisition(
      HoldRegistry registry, Request acquireRequest, ResultMapper<T> mapper, Duration timeout) {
    super(registry.session(), timeout);
    this.registry = registry;
    this.acquireRequest = acquireRequest;
    this.mapper = mapper;
    this.backoff = session.backoff();
    this.overload = registry.overload();
  }

  @Override
  protected String description() {
    return acquireRequest.description();
  }

  @Override
  protected boolean tryEnter() {
    return overload.backlog.tryEnter(acquireRequest.name(), timeoutNanos(), startNanos);
  }

  @Override
  protected void refused() {
    session.events.acquired(LockListener.Outcome.FAILED, Duration.ZERO);
  }

  @Override
  protected void begin() {
    wait = session.events.waiting();
    overload.backlog.begun();
    gate = acquireRequest.queueing() ? overload.overloadedGate(acquireRequest) : null;
    place = gate == null ? null : gate.placeFor(this);
    if (place == null) {
      admit();
      if (attempt == null) {
        track();
      }
    } else {
      place.enter();
    }
  }

  /** Makes a waiting caller known to the gate of its current queue, in case of an overload. */
  private void track() {
    if (place == null && !over() && acquireRequest.queueing()) {
      untrack();
      gate = overload.gate(acquireRequest.queue());
      gate.track(this);
    }
  }

  private void untrack() {
    if (gate != null) {
      gate.untrack(this);
    }
  }

  @Override
  public void assign(OverloadGate.Place assigned) {
    place = assigned;
  }

  @Override
  public boolean recall() {
    if (attempt == null && window != null) {
      // Not through the mailbox, where the attempt could start first.
      window.release();
      window = null;
    }
    return attempt == null;
  }

  @Override
  public long startNanos() {
    return startNanos;
  }

  @Override
  public long timeoutNanos() {
    return Session.clamp(timeout).toNanos();
  }

  @Override
  public void admit() {
    window = session.windows.acquires().submit(acquireRequest.name(), this::startAttempt);
  }

  @Override
  public void withdraw() {
    if (attempt != null) {
      attempt.withdraw();
    }
  }

  private void startAttempt(FairLimiter.Permit permit) {
    if (isUnwanted()) {
      return;
    }
    window = permit;
    if (isOverdue() && session.contention.since(contentionKey(), startNanos)) {
      contended = true;
      expire();
      return;
    }
    var started = acquireRequest.attempt(session, this);
    attempt = started;
    inWindow = true;
    windowNanos = session.clock.nanos();
    started.start();
  }

  private void leaveWindow() {
    inWindow = false;
    if (window != null) {
      // Queued behind the current step, so that the next attempt does not start in its middle.
      session.run(window::release);
      window = null;
    }
  }

  private void answered() {
    if (inWindow) {
      overload.backlog.occupied(session.clock.nanos() - windowNanos);
    }
  }

  @Override
  public void restart() {
    leaveWindow();
    if (place != null && place.passOverIfWithdrawn()) {
      return;
    }
    session.after(
        backoff.next(),
        () -> {
          if (!over()) {
            admit();
          }
        });
  }

  @Override
  public void missed() {
    if (acquireRequest.queueing()) {
      gate().missed();
    }
  }

  @Override
  public void granted(Granted granted, FencingToken token, long revision) {
    answered();
    end(LockListener.Outcome.GRANTED);
    var held = HeldLock.begin(registry, granted, acquireRequest.times(), token, revision);
    deliver(() -> mapper.granted(held), held::releaseUnclaimed);
  }

  @Override
  public void busy() {
    answered();
    end(LockListener.Outcome.BUSY);
    deliver(() -> mapper.notGranted(null), () -> {});
  }

  @Override
  public void retrying(Throwable error) {
    lastError = error;
    endIfOverdue();
  }

  @Override
  public void queued() {
    lastError = null;
    contended = true;
    session.contention.record(contentionKey(), session.clock.nanos());
    answered();
    track();
    leaveWindow();
    endIfOverdue();
  }

  private void endIfOverdue() {
    if (isOverdue()) {
      session.run(this::expire);
    }
  }

  @Override
  public void failed(Throwable error) {
    fail(toCallerError(error));
  }

  private RuntimeException toCallerError(Throwable error) {
    if (error instanceof StoreClosedException) {
      return new StoreClosedException(
          acquireRequest.description() + " cannot be acquired: " + error.getMessage(), error);
    }
    return error instanceof RuntimeException known ? known : new IllegalStateException(error);
  }

  @Override
  protected void timedOut() {
    contended |= attempt == null && session.contention.since(contentionKey(), startNanos);
    contended |= place != null && place.isHeldBack();
    if (contended || lastError != null || !awaitFirstReply()) {
      expire();
    }
  }

  /** Identifies the lock and the mode in which it is requested. */
  private String contentionKey() {
    if (contentionKey == null) {
      contentionKey = acquireRequest.description() + acquireRequest.mode();
    }
    return contentionKey;
  }

  private void expire() {
    if (!over()) {
      var error =
          contended ? session.storeError(lastError) : session.unanswered(lastError, elapsed());
      end(LockListener.Outcome.TIMED_OUT);
      deliver(() -> mapper.notGranted(error), () -> {});
    }
  }

  @Override
  protected void ended(LockListener.Outcome outcome) {
    wait.end();
    session.events.acquired(outcome, elapsed());
    untrack();
    if (place != null) {
      place.leave();
    }
    boolean cancelled = outcome == LockListener.Outcome.CANCELLED;
    boolean gaveUp = cancelled || outcome == LockListener.Outcome.TIMED_OUT;
    if (gaveUp) {
      recordGivingUp(cancelled);
    }
    if (attempt != null && (gaveUp || outcome == LockListener.Outcome.CLOSED)) {
      // Until it is sealed, the attempt costs the store as much as a live one.
      attempt.cancel(() -> free(false));
    } else {
      free(outcome == LockListener.Outcome.GRANTED);
    }
  }

  private void recordGivingUp(boolean cancelled) {
    long age = session.clock.nanos() - startNanos;
    if (cancelled && window != null) {
      overload.backlog.cancelled(timeoutNanos(), age);
    }
    if (acquireRequest.queueing()) {
      gate().gaveUp(timeoutNanos(), age, cancelled);
    }
  }

  private OverloadGate gate() {
    return gate == null ? overload.gate(acquireRequest.queue()) : gate;
  }

  private void free(boolean granted) {
    leaveWindow();
    var taken = place;
    if (taken != null) {
      session.run(() -> taken.free(granted));
    }
  }
}
