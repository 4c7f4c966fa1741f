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
import org.jspecify.annotations.Nullable;

/**
 * One acquire call. Makes consecutive attempts until the lock is granted or the deadline passes.
 * Confined to the session's mailbox.
 *
 * @param <T> the result type
 */
public final class Acquisition<T> extends PendingCall<T> implements AttemptListener {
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
  private LockListener.Span wait = LockListener.Span.NONE;
  private @Nullable AcquireAttempt attempt;
  private FairLimiter.@Nullable Permit window;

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
  }

  @Override
  protected String description() {
    return acquireRequest.description();
  }

  @Override
  protected void begin() {
    wait = session.events.waiting();
    next();
  }

  private void next() {
    window = session.windows.acquires().submit(acquireRequest.name(), this::startAttempt);
  }

  private void startAttempt(FairLimiter.Permit permit) {
    if (over()) {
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
    started.start();
  }

  private void leaveWindow() {
    if (window != null) {
      // Queued behind the current step, so that the next attempt does not start in its middle.
      session.run(window::release);
    }
  }

  @Override
  public void restart() {
    leaveWindow();
    session.after(
        backoff.next(),
        () -> {
          if (!over()) {
            next();
          }
        });
  }

  @Override
  public void granted(Granted granted, FencingToken token, long revision) {
    end(LockListener.Outcome.GRANTED);
    var held = HeldLock.begin(registry, granted, acquireRequest.times(), token, revision);
    deliver(() -> mapper.granted(held), held::releaseUnclaimed);
  }

  @Override
  public void busy() {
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
    if (contended || lastError != null || !awaitFirstReply()) {
      expire();
    }
  }

  /** Identifies the lock and the mode in which it is requested. */
  private String contentionKey() {
    return acquireRequest.description() + acquireRequest.mode();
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
    leaveWindow();
    boolean abandoned =
        outcome == LockListener.Outcome.CANCELLED
            || outcome == LockListener.Outcome.CLOSED
            || outcome == LockListener.Outcome.TIMED_OUT;
    if (abandoned && attempt != null) {
      attempt.cancel();
    }
  }
}
