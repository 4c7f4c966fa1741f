package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One acquire call. Makes consecutive attempts until the lock is granted or the deadline passes.
 * Confined to the session's mailbox.
 *
 * @param <T> the result type
 */
final class Acquisition<T> extends PendingCall<T> implements AttemptEnding {
  /** Converts the outcome to the caller's result. */
  interface Answer<T> {
    T granted(MutexHandle held);

    /**
     * Handles a lock that was not granted. A non-null {@code lastError} means that the store was
     * unreachable, so the state of the lock is unknown.
     */
    T notGranted(@Nullable Throwable lastError);
  }

  /** Describes the lock to acquire. */
  interface Wish {

    String name();

    /** Describes the lock for error messages. */
    default String what() {
      return "lock '" + name() + "'";
    }

    /** Explains why a waiter timed out although the store was reachable. */
    default String obstacle() {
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
    Pursuit attempt(Session session, AttemptEnding ending);
  }

  private final HoldRegistry registry;

  private final Wish wish;
  private final Answer<T> answer;
  private final Backoff backoff;
  private LockListener.Span wait = LockListener.Span.NONE;
  private @Nullable Pursuit attempt;
  private FairLimiter.@Nullable Permit window;

  /** Whether the store has shown that others hold the lock or wait ahead of this caller. */
  private boolean contended;

  private @Nullable Throwable lastError;

  Acquisition(HoldRegistry registry, Wish wish, Answer<T> answer, Duration timeout) {
    super(registry.session(), timeout);
    this.registry = registry;
    this.wish = wish;
    this.answer = answer;
    this.backoff = session.backoff();
  }

  @Override
  protected String what() {
    return wish.what();
  }

  @Override
  protected void begin() {
    wait = session.events.waiting();
    next();
  }

  private void next() {
    window = session.windows.acquires().submit(wish.name(), this::startAttempt);
  }

  private void startAttempt(FairLimiter.Permit permit) {
    if (over()) {
      return;
    }
    window = permit;
    if (isOverdue() && session.contention.since(request(), startNanos)) {
      contended = true;
      expire();
      return;
    }
    var started = wish.attempt(session, this);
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
  public void gone() {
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
    end(LockListener.Ending.GRANTED);
    var held = HeldLock.begin(registry, granted, wish.times(), token, revision);
    deliver(() -> answer.granted(held), held::releaseUnclaimed);
  }

  @Override
  public void busy() {
    end(LockListener.Ending.BUSY);
    deliver(() -> answer.notGranted(null), () -> {});
  }

  @Override
  public void hindered(Throwable error) {
    lastError = error;
    endIfOverdue();
  }

  @Override
  public void queued() {
    lastError = null;
    contended = true;
    session.contention.record(request(), session.clock.nanos());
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
    fail(told(error));
  }

  private RuntimeException told(Throwable error) {
    if (error instanceof StoreClosedException) {
      return new StoreClosedException(
          wish.what() + " cannot be acquired: " + error.getMessage(), error);
    }
    return error instanceof RuntimeException known ? known : new IllegalStateException(error);
  }

  @Override
  protected void timedOut() {
    contended |= attempt == null && session.contention.since(request(), startNanos);
    if (contended || lastError != null || !awaitFirstReply()) {
      expire();
    }
  }

  /** Identifies the lock and the mode in which it is requested. */
  private String request() {
    return wish.what() + wish.mode();
  }

  private void expire() {
    if (!over()) {
      var error = contended ? session.trouble(lastError) : session.unanswered(lastError, elapsed());
      end(LockListener.Ending.TIMED_OUT);
      deliver(() -> answer.notGranted(error), () -> {});
    }
  }

  @Override
  protected void ended(LockListener.Ending outcome) {
    wait.end();
    session.events.acquired(outcome, elapsed());
    leaveWindow();
    boolean abandoned =
        outcome == LockListener.Ending.CANCELLED
            || outcome == LockListener.Ending.CLOSED
            || outcome == LockListener.Ending.TIMED_OUT;
    if (abandoned && attempt != null) {
      attempt.giveUp();
    }
  }
}
