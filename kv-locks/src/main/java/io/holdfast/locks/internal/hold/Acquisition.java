package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.internal.metrics.LockListener;
import io.holdfast.locks.internal.protocol.HolderText;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.WaitingCall;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One acquire call, which waits in {@link Admission} until the lock is granted or the deadline
 * passes. Confined to the session's mailbox.
 *
 * @param <T> the result type
 */
public final class Acquisition<T> extends WaitingCall<T> implements Caller {
  /** Converts the outcome to the caller's result. */
  public interface ResultMapper<T> {
    T granted(MutexHandle held);

    /**
     * Handles a lock that was not granted. A non-null {@code lastError} means that the store was
     * unreachable, so the state of the lock is unknown. {@code blocker} is the last hold that the
     * call has seen, if any.
     */
    T notGranted(@Nullable Throwable lastError, @Nullable Entry blocker);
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

    /** Replaces {@link #blockedReason} if the holder is known. */
    default String blockedBy(Entry hold) {
      return "it " + HolderText.blocked(hold);
    }

    /** Returns the call that waits for the lock. */
    Requester requester();

    /** Returns whether the request waits for an unavailable lock. */
    default boolean queueing() {
      return false;
    }

    /** Returns a key that is equal for requests that write the same ticket, apart from its ID. */
    default Object kind() {
      return description();
    }

    /** Returns this request without a requester, or null if its callers never share tickets. */
    default @Nullable Request anonymous() {
      return null;
    }

    /** Returns the minimum and maximum hold times. */
    default HoldTimes times() {
      return HoldTimes.ANY;
    }

    /** Returns the holds that the request has received before its last grant. */
    default List<HeldLock> taken() {
      return List.of();
    }

    /** Runs once, before the caller gets the hold. The argument is null if it gets none. */
    default void answered(@Nullable HeldLock granted) {}

    /** Creates an attempt without starting it. */
    AcquireAttempt attempt(Session session, AttemptListener ending);
  }

  /** How long a call that has timed out waits for the removal of its ticket. */
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMillis(100);

  private final HoldRegistry registry;
  private final Admission admission;
  private final Request acquireRequest;
  private final ResultMapper<T> mapper;
  private final long timeoutNanos;
  private final Thread callingThread = Thread.currentThread();
  private LockListener.Span wait = LockListener.Span.NONE;
  private Admission.Place place = Admission.Place.NONE;

  /** Whether the store has shown that others hold the lock or wait ahead of this caller. */
  private boolean contended;

  private @Nullable Throwable lastError;

  /** Null until the call has timed out. */
  private Scheduler.@Nullable Cancellation removalTimer;

  public Acquisition(
      HoldRegistry registry, Request acquireRequest, ResultMapper<T> mapper, Duration timeout) {
    super(registry.session(), timeout);
    this.registry = registry;
    this.admission = registry.admission();
    this.acquireRequest = acquireRequest;
    this.mapper = mapper;
    this.timeoutNanos = Session.clamp(this.timeout).toNanos();
  }

  @Override
  protected String description() {
    return acquireRequest.description();
  }

  @Override
  protected boolean tryEnter() {
    return admission.backlog.tryEnter(acquireRequest.name(), timeoutNanos, startNanos);
  }

  @Override
  protected void refused() {
    session.events.acquired(LockListener.Outcome.FAILED, Duration.ZERO);
    acquireRequest.answered(null);
  }

  @Override
  protected void begin() {
    wait = session.events.waiting();
    admission.backlog.begun();
    place = admission.enter(acquireRequest, this);
  }

  @Override
  public boolean hasLeft() {
    return isUnwanted();
  }

  @Override
  public long timeoutNanos() {
    return timeoutNanos;
  }

  @Override
  public void granted(Granted granted, FencingToken token, long revision) {
    boolean waiting = end(LockListener.Outcome.GRANTED);
    var held = HeldLock.begin(registry, granted, acquireRequest, token, revision);
    held.waitedFor = place.blocker();
    held.work.acquiredBy(callingThread);
    acquireRequest.taken().forEach(part -> part.work.acquiredBy(callingThread));
    if (waiting) {
      acquireRequest.answered(held);
    }
    deliver(() -> mapper.granted(held), held::releaseUnclaimed);
  }

  @Override
  public void busy() {
    end(LockListener.Outcome.BUSY);
    deliver(() -> mapper.notGranted(null, null), () -> {});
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
    if (contended || lastError != null || !awaitFirstReply()) {
      expire();
    }
  }

  private void expire() {
    if (over() || removalTimer != null) {
      return;
    }
    var error =
        contended ? session.timeoutCause(lastError) : session.unansweredCause(lastError, elapsed());
    Runnable report =
        () -> {
          if (end(LockListener.Outcome.TIMED_OUT)) {
            Entry blocker = place.blocker();
            deliver(() -> mapper.notGranted(error, blocker), () -> {});
          }
        };
    if (error == null) {
      // The next release would hand the lock to the ticket, and a try would find it busy.
      removalTimer = session.after(REMOVAL_TIMEOUT, report);
      place.leave(report);
    } else {
      report.run();
    }
  }

  @Override
  protected void ended(LockListener.Outcome outcome) {
    if (removalTimer != null) {
      removalTimer.cancel();
    }
    wait.end();
    session.events.acquired(outcome, elapsed());
    if (outcome == LockListener.Outcome.CANCELLED && !contended) {
      admission.backlog.cancelled(timeoutNanos, session.clock.nanos() - startNanos);
    }
    place.leave(() -> {});
    if (outcome != LockListener.Outcome.GRANTED) {
      acquireRequest.answered(null);
    }
  }
}
