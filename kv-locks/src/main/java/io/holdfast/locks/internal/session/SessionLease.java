package io.holdfast.locks.internal.session;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LeaseStatus;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.LossRecord;
import io.holdfast.locks.internal.flow.LocalQueues;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * One lease of a lock client. It is created once, renewed until it is lost or closed, and then
 * removed from the store (guarantees G25, G29). {@link LeaseValidity} decides whether it still
 * counts, {@link LeaseRenewal} renews it, and {@link LeaseRemoval} removes it.
 *
 * <p>The lease is <em>lost</em>, permanently and with all its holds, when the first of these ends
 * its validity:
 *
 * <ul>
 *   <li>The local deadline passes: no renewal sent within the last {@link #safeTime} has been
 *       confirmed. The request that created the lease counts as the first renewal.
 *   <li>The store shows that the lease has expired or was deleted ({@link LeaseRenewal#verify}), or
 *       that its bucket is gone.
 *   <li>An {@link Error} interrupts this client ({@link #beginAbort}).
 * </ul>
 *
 * <p>{@link #close} ends the validity too, with the reason {@link LossReason.Closed}. A failed
 * renewal does not, and is retried. Nor does an apparent machine suspend, which only shortens the
 * remaining time until a renewal is confirmed. In the last third of its safe time, a lease that is
 * kept alive is <em>at risk</em>, but still valid.
 *
 * <p>Any thread may see the validity end. The phase follows in a later mailbox task:
 *
 * <pre>
 * From      Event                              To        Effect
 * CREATING  the store confirms the creation    LIVE      renewals start
 * CREATING  failCreation, close, finishAbort   OVER      the callers of whenReady fail
 * LIVE      the validity has ended             OVER      notifyAndRemove
 * LIVE      beginAbort                         ABORTING  the validity ends
 * ABORTING  finishAbort, or as from LIVE       OVER      notifyAndRemove
 * </pre>
 *
 * <p>Most methods may be called only once the lease {@linkplain #whenReady is ready}. Confined to
 * the session's mailbox, except for {@link #validity}, {@link #holdState}, {@link #status}, {@link
 * #expiresAfterError} and the getters of its fixed values, such as {@link #ref}.
 */
public final class SessionLease {
  private static final Log log = Log.of(SessionLease.class);

  private enum Phase {
    CREATING,
    LIVE,
    /** An error in this client has ended the validity, and the holders have yet to be notified. */
    ABORTING,
    /** The lease has ended, or is no longer wanted. {@link LeaseRemoval} removes it. */
    OVER
  }

  /** The callbacks of one call to {@link #whenReady}. */
  private record Pending(Runnable ready, Consumer<Throwable> onRetry, Consumer<Throwable> failed) {}

  private final Session session;
  private final LeasedKey record;
  private final Duration margin;
  private final Set<LeaseListener> listeners = new LinkedHashSet<>();
  private final LocalQueues queues = new LocalQueues();
  private final LeaseRemoval removal;
  private Phase phase = Phase.CREATING;

  // Used while the lease is being created.
  private final Timestamp firstSent;
  private final boolean plainAtFirst;
  private final Backoff createBackoff;
  private final List<Pending> pending = new ArrayList<>();
  private boolean bucketReopened;

  // Null until the lease has been created.
  private @Nullable LeaseRef ref;
  private @Nullable LeaseValidity validity;
  private @Nullable LeaseRenewal renewal;

  // Created on first use.
  private @Nullable TicketWatch ticketWatch;
  private @Nullable EvictionMonitor evictionMonitor;

  private volatile boolean atRisk;
  private volatile boolean expiresAfterError;
  private Scheduler.Cancellation deadlineTimer = () -> {};

  SessionLease(Session session, LeasedKey record) {
    this.session = session;
    this.record = record;
    this.plainAtFirst = session.isPlain();
    this.margin = session.margin(record.ttl());
    this.firstSent = Timestamp.now(session.leaseClock);
    this.createBackoff = session.backoff(record.ttl());
    this.removal =
        new LeaseRemoval(
            session, record, bucket -> record.end(bucket, ref(), renewal().revision()));
  }

  public LeaseRef ref() {
    return requireCreated(ref);
  }

  public LeaseValidity validity() {
    return requireCreated(validity);
  }

  private LeaseRenewal renewal() {
    return requireCreated(renewal);
  }

  private <T> T requireCreated(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("lease '" + record.key() + "' is not ready");
    }
    return part;
  }

  private boolean isOver() {
    return phase == Phase.OVER;
  }

  private Duration ttl() {
    return record.ttl();
  }

  /** Returns the watch on this lease's tickets. */
  public TicketWatch ticketWatch() {
    if (ticketWatch == null) {
      ticketWatch = new TicketWatch(session, ref());
    }
    return ticketWatch;
  }

  /** Returns this client's waiters whose tickets belong to this lease. */
  public LocalQueues queues() {
    return queues;
  }

  /** Returns the monitor of this lease's holds. */
  public EvictionMonitor evictionMonitor() {
    if (evictionMonitor == null) {
      evictionMonitor =
          new EvictionMonitor(session, ref(), () -> validity().end(new LossReason.Forced()));
    }
    return evictionMonitor;
  }

  /** Returns the current status. Thread-safe. */
  LeaseStatus status() {
    // Called first because it may end the validity.
    Duration left = validity().remaining();
    LossReason ended = validity().ended();
    return new LeaseStatus(
        ref(), ended == null ? holdState(left) : LeaseStatusReporter.ended(ended), left);
  }

  /** Returns the state of a hold that has {@code left} until the local deadline. Thread-safe. */
  public HoldState holdState(Duration left) {
    return atRisk || left.isZero() ? new HoldState.AtRisk(left) : new HoldState.Held();
  }

  /** Returns how much earlier the lease ends locally than in the store. */
  public Duration margin() {
    return margin;
  }

  /** Returns how long the lease is valid after a confirmed renewal was sent. */
  public Duration safeTime() {
    return ttl().minus(margin);
  }

  /** Returns what is left of the {@link #safeTime}, even if the validity has ended early. */
  public Duration safeTimeLeft() {
    return excess(safeTime(), renewal().sinceConfirmed());
  }

  /**
   * Calls {@code ready} once the lease exists, or {@code failed} if it cannot be created.
   *
   * @param onRetry called on each retryable error until then
   */
  public void whenReady(Runnable ready, Consumer<Throwable> onRetry, Consumer<Throwable> failed) {
    if (validity != null) {
      ready.run();
    } else {
      pending.add(new Pending(ready, onRetry, failed));
    }
  }

  /** Adds a listener, or notifies it at once if the others have been notified of the end. */
  public void add(LeaseListener listener) {
    LossReason ended = validity().ended();
    if (isOver() && ended != null) {
      listener.onLoss(ended);
    } else {
      listeners.add(listener);
    }
  }

  public void remove(LeaseListener listener) {
    listeners.remove(listener);
  }

  /** Sends the request that creates the lease. */
  void create() {
    session.requestUrgent(this::createIn, this::onCreated, this::onCreateError);
  }

  private CompletionStage<Long> createIn(Bucket bucket) {
    if (record instanceof LeaseRecord) {
      session.requireTransactions("multi-locks, read-write locks, semaphores and barriers");
    }
    return record.create(bucket);
  }

  private void onCreateError(Throwable error) {
    long age = session.leaseClock.nanos() - firstSent.nanos();
    if (!plainAtFirst && session.isPlain()) {
      // A background connection has reached plain NATS. Each waiter must choose its protocol again.
      failCreation(new UnavailableException("the store has only just connected: try again", error));
    } else if (error instanceof AlreadyExistsException
        || (isOver() && error instanceof IndeterminateException)) {
      // The key may be from one of this lease's own requests, whose reply was lost.
      session.requestUrgent(
          bucket -> bucket.getAsync(record.key()), this::checkEarlierCreate, this::onCreateError);
    } else if (!isOver() && Session.isRetryable(error) && age < createTimeoutNanos()) {
      pending.forEach(each -> each.onRetry.accept(error));
      session.afterUrgent(createBackoff.next(), this::create);
    } else if (!isOver() && error instanceof NotFoundException && !bucketReopened) {
      // The session has dropped its handle of the missing bucket, so this request recreates it.
      bucketReopened = true;
      create();
    } else {
      failCreation(error);
    }
  }

  private long createTimeoutNanos() {
    return Math.min(safeTime().toNanos(), session.options.leaseTtl().toNanos());
  }

  /** Checks whether an earlier create request was applied. */
  private void checkEarlierCreate(Optional<Entry> found) {
    if (found.isPresent() && record.wrote(found.get())) {
      onCreated(found.get().revision());
    } else if (found.isPresent() || record.isShared()) {
      // On plain NATS the key is a lock, whose other holder may have released it already.
      failCreation(
          new AlreadyExistsException("key '" + record.key() + "' was created by another client"));
    } else {
      failCreation(
          new UnavailableException(
              "lease '" + record.key() + "' ended before its creation was confirmed: try again"));
    }
  }

  private void onCreated(long revision) {
    var instance = new LeaseRef(record.key(), revision);
    var begun =
        new LeaseValidity(
            session.leaseClock,
            ttl(),
            margin,
            firstSent,
            () -> session.postUrgent(this::onValidityEnded),
            () -> renewal().onSuspend());
    renewal = new LeaseRenewal(session, record, begun, firstSent, revision, this::onRenewed);
    ref = instance;
    validity = begun;
    if (isOver()) {
      // Nobody wants the lease any more.
      begun.end(new LossReason.Closed());
      removal.now();
      return;
    }
    phase = Phase.LIVE;
    renewal.start();
    watchDeadline();
    session.onLeaseCreated(this);
    var ready = List.copyOf(pending);
    pending.clear();
    ready.forEach(each -> each.ready.run());
  }

  private void failCreation(Throwable error) {
    phase = Phase.OVER;
    session.onLeaseEnded(this);
    removal.gone.complete(false);
    var failed = List.copyOf(pending);
    pending.clear();
    failed.forEach(each -> each.failed.accept(error));
  }

  /** Turns background renewals on, which is the default, or off. */
  public void keepAlive(boolean enabled) {
    renewal().setAutomatic(enabled);
  }

  /** Renews ahead of time if the lease is kept alive, unless a renewal has just been sent. */
  public void renewEarly() {
    renewal().renewEarly();
  }

  /** Requests a renewal with the key's current value and returns its sequence number. */
  public long requestRenewal() {
    return renewal().requestRenewal();
  }

  /** Returns the sequence number of the last confirmed renewal. */
  public long lastConfirmedRenewal() {
    return renewal().lastConfirmed();
  }

  /** Reads the lease to find its last applied renewal, or that it has ended. */
  public void verify() {
    renewal().verify();
  }

  private void onRenewed() {
    atRisk = false;
    watchDeadline();
    List.copyOf(listeners).forEach(LeaseListener::confirmed);
  }

  /** Returns the time before the local deadline from which the lease is at risk. */
  private long atRiskNanos() {
    return safeTime().toNanos() / 3;
  }

  /**
   * Sets a timer that notices the local deadline even if no holder asks. Before that, it reports a
   * lease that is kept alive as at risk, and then renews it more often.
   */
  private void watchDeadline() {
    deadlineTimer.cancel();
    // This call ends the validity if the deadline has passed.
    if (validity().ended() != null) {
      return;
    }
    long left = validity().nanosLeft();
    if (!renewal().isAutomatic()) {
      deadlineTimer = session.afterUrgent(Duration.ofNanos(Math.max(1, left)), this::watchDeadline);
      return;
    }
    long atRiskNanos = atRiskNanos();
    if (left <= atRiskNanos && !atRisk) {
      atRisk = true;
      warnOfLateRenewals(Duration.ofNanos(left));
      session.events.late();
      List.copyOf(listeners).forEach(LeaseListener::atRisk);
    }
    long pause = left - atRiskNanos;
    if (atRisk) {
      renewEarly();
      pause = Math.min(left, atRiskNanos / 3);
    }
    deadlineTimer = session.afterUrgent(Duration.ofNanos(Math.max(1, pause)), this::watchDeadline);
  }

  private void warnOfLateRenewals(Duration left) {
    if (session.lateWarnings.tryAcquire()) {
      long omitted = session.lateWarnings.drainSuppressed();
      log.warn(
          "Renewals of lease {} are late: it will be lost in {} unless one is confirmed{}",
          record.key(),
          DurationText.display(left),
          omitted == 0
              ? ""
              : " (similar warnings omitted since the previous one: " + omitted + ")");
    }
  }

  /** Runs periodically, to do the work of any timer or task that an error has swallowed. */
  void check() {
    if (validity == null || isOver()) {
      return;
    }
    if (validity.ended() != null) {
      session.postUrgent(this::onValidityEnded);
      return;
    }
    // Renews at once if the wall clock has stepped.
    var _ = validity.remaining();
    renewal().checkTimer();
    if (!atRisk && renewal().isAutomatic() && validity.nanosLeft() <= atRiskNanos()) {
      watchDeadline();
    }
  }

  /**
   * Ends the validity after an error in this client, without notifying anybody yet. {@link
   * #finishAbort} must follow.
   */
  void beginAbort(LossReason reason) {
    if (validity != null) {
      expiresAfterError |=
          session.keepsLeasesOnError && listeners.stream().anyMatch(LeaseListener::isHolder);
      phase = isOver() ? phase : Phase.ABORTING;
      validity.end(reason);
    }
  }

  /** Returns whether an error has ended this lease, and its keys stay until it expires. */
  public boolean expiresAfterError() {
    return expiresAfterError;
  }

  /** Notifies the holders or waiting callers, in whatever phase an error has left the lease. */
  void finishAbort(Throwable error) {
    if (validity == null) {
      failCreation(error);
    } else {
      notifyAndRemove(true);
    }
  }

  private void onValidityEnded() {
    if (!isOver()) {
      notifyAndRemove(phase == Phase.ABORTING);
    }
  }

  /**
   * Stops all activity, starts the removal and notifies the listeners. Safe to repeat after an
   * error.
   */
  private void notifyAndRemove(boolean afterError) {
    boolean first = !isOver();
    phase = Phase.OVER;
    var reason = validity().ended();
    if (reason == null) {
      throw new IllegalStateException("lease '" + record.key() + "' ended without a reason");
    }
    renewal().stop();
    deadlineTimer.cancel();
    session.onLeaseEnded(this);
    if (ticketWatch != null) {
      ticketWatch.close();
    }
    if (evictionMonitor != null) {
      evictionMonitor.end();
    }
    boolean aborted = afterError && !(reason instanceof LossReason.Closed);
    if (aborted && expiresAfterError) {
      removal.byExpiry();
    } else if (aborted || reason instanceof LossReason.UnreachablePastDeadline) {
      // The store may still have the lease, and deleting it frees locks whose holders are working.
      removal.afterMargin();
    } else {
      removal.now();
    }
    for (LeaseListener listener : List.copyOf(listeners)) {
      listener.onLoss(reason);
      listeners.remove(listener);
    }
    if (first) {
      session.events.leaseLost(reason, excess(ttl(), renewal().sinceConfirmed()));
      logEnd(reason);
    }
  }

  private void logEnd(LossReason reason) {
    if (reason instanceof LossReason.UnreachablePastDeadline && !renewal().isAutomatic()) {
      log.debug("Lease {} has expired, because it was not kept alive", record.key());
    } else {
      // Each lost hold logs its own warning.
      log.at(
          reason instanceof LossReason.Closed ? Level.DEBUG : Level.INFO,
          "Lease {} ended: {}",
          record.key(),
          reason.describe());
    }
  }

  /** Describes the loss of a hold at the current time. */
  public LossRecord lossOf(String lock, FencingToken token, LossReason reason) {
    Duration silence = renewal().sinceConfirmed();
    return new LossRecord(
        lock,
        token,
        reason,
        session.clock.wallTime(),
        silence,
        excess(ttl(), silence),
        excess(silence, safeTime()),
        timeToStop(reason, excess(ttl(), silence)));
  }

  /** Returns how long it takes at least until another client can hold a lock that was just lost. */
  private Duration timeToStop(LossReason reason, Duration untilExpiry) {
    if (reason instanceof LossReason.TimeUp) {
      return Durations.min(margin, untilExpiry);
    }
    return reason instanceof LossReason.UnreachablePastDeadline ? untilExpiry : Duration.ZERO;
  }

  /** Returns by how much {@code time} exceeds {@code limit}, or zero. */
  private static Duration excess(Duration time, Duration limit) {
    return Durations.max(time.minus(limit), Duration.ZERO);
  }

  /** Returns whether the lease ended for a reason other than closing. */
  boolean isLost() {
    return validity != null
        && validity.ended() != null
        && !(validity.ended() instanceof LossReason.Closed);
  }

  /** Returns the future of {@link #close} without closing the lease. */
  CompletableFuture<Boolean> removed() {
    return removal.gone;
  }

  /**
   * Ends the lease. The future completes when it is deleted or left to expire, with whether it was
   * still alive.
   */
  public CompletableFuture<Boolean> close() {
    if (!isKeptAfterClose()) {
      removal.policy = LeaseRemoval.Policy.DELETE;
    }
    if (validity != null) {
      validity.end(new LossReason.Closed());
      // A lease that was lost earlier may still wait out the safety margin, which a close ends.
      removal.deleteIfAwaitingHolders();
    } else if (!isOver()) {
      phase = Phase.OVER;
      var failed = List.copyOf(pending);
      pending.clear();
      failed.forEach(
          each -> each.failed.accept(new UnavailableException("the lock client is closed")));
    }
    return removal.gone;
  }

  /** Returns why the lease could not be deleted after it ended, or null. */
  public @Nullable Throwable deleteFailure() {
    return removal.failure;
  }

  /**
   * Leaves the lease in the store until {@link #deleteKept} or its expiry, because work still runs
   * under its holds. Call in the mailbox task that closes the lease, which is otherwise deleted
   * next.
   */
  public void keepAfterClose() {
    removal.policy = LeaseRemoval.Policy.KEEP_AFTER_CLOSE;
  }

  /**
   * Deletes a lease that was {@linkplain #keepAfterClose kept}. The future awaits no timer, because
   * a closed client may have none.
   */
  public CompletableFuture<Void> deleteKept() {
    removal.deleteIfAwaitingHolders();
    return removal.attempted;
  }

  public boolean isKeptAfterClose() {
    return removal.policy == LeaseRemoval.Policy.KEEP_AFTER_CLOSE;
  }

  /** Leaves the lease in the store after its local deadline, until {@link #close} or its expiry. */
  public void keepAfterLoss() {
    removal.policy = LeaseRemoval.Policy.KEEP_AFTER_LOSS;
  }
}
