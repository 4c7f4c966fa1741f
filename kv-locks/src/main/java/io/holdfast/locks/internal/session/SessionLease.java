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
import io.holdfast.kv.time.Backoff;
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
 * A lease that is created once, renewed until it is lost or closed, and then deleted (guarantees
 * G25, G29). Most accessors require it to be ready. Confined to the session's mailbox. Any thread
 * may call {@link #validity}, {@link #alive}, {@link #status} and {@link #expiresAfterError}.
 */
public final class SessionLease {
  private static final Log log = Log.of(SessionLease.class);

  private enum Phase {
    CREATING,
    LIVE,
    /** An error in this client has ended the validity, and the holders have yet to be notified. */
    DISTRUSTED,
    /** The lease has ended, or is no longer wanted. {@link LeaseEnd} removes it. */
    OVER
  }

  private final Session session;
  private final LeasedKey record;
  private final boolean plainAtFirst;
  private final Duration margin;
  private final Timestamp created;
  private final Backoff createBackoff;
  private final Set<LeaseListener> listeners = new LinkedHashSet<>();
  private final List<Pending> waiting = new ArrayList<>();
  private final LeaseEnd end;

  private final LocalQueues queues = new LocalQueues();
  private @Nullable LeaseRef ref;
  private @Nullable LeaseValidity validity;
  private @Nullable LeaseRenewal renewal;
  private volatile boolean atRisk;
  private Phase phase = Phase.CREATING;
  private boolean bucketReopened;
  private volatile boolean expiresAfterError;
  private Scheduler.Cancellation deadlineTimer = () -> {};
  private @Nullable TicketWatch tickets;
  private @Nullable EvictionMonitor evictionMonitor;

  SessionLease(Session session, LeasedKey record) {
    this.session = session;
    this.record = record;
    this.plainAtFirst = session.isPlain();
    this.margin = session.margin(record.ttl());
    this.created = Timestamp.now(session.clock);
    this.createBackoff = session.backoff(record.ttl());
    this.end =
        new LeaseEnd(session, record, bucket -> record.end(bucket, ref(), renewal().revision()));
  }

  private record Pending(Runnable ready, Consumer<Throwable> onRetry, Consumer<Throwable> failed) {}

  public LeaseRef ref() {
    return ready(ref);
  }

  public LeaseValidity validity() {
    return ready(validity);
  }

  private LeaseRenewal renewal() {
    return ready(renewal);
  }

  private <T> T ready(@Nullable T part) {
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
  public TicketWatch tickets() {
    if (tickets == null) {
      tickets = new TicketWatch(session, ref());
    }
    return tickets;
  }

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
        ref(), ended == null ? alive(left) : LeaseStatusReporter.ended(ended), left);
  }

  /** Returns the state of a hold that has {@code left} until the local deadline. Thread-safe. */
  public HoldState alive(Duration left) {
    return atRisk || left.isZero() ? new HoldState.AtRisk(left) : new HoldState.Held();
  }

  /** Returns how much earlier the lease ends locally than in the store. */
  public Duration margin() {
    return margin;
  }

  /** Returns the safe time that one confirmed renewal provides. */
  public Duration safeTime() {
    return ttl().minus(margin);
  }

  /** Returns what is left of that time, even if the validity has ended early. */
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
      waiting.add(new Pending(ready, onRetry, failed));
    }
  }

  public void add(LeaseListener listener) {
    LossReason ended = validity().ended();
    if (isOver() && ended != null) {
      listener.lost(ended);
    } else {
      listeners.add(listener);
    }
  }

  public void remove(LeaseListener listener) {
    listeners.remove(listener);
  }

  void create() {
    session.requestUrgent(this::createIn, this::created, this::createFailed);
  }

  private CompletionStage<Long> createIn(Bucket bucket) {
    if (record instanceof LeaseRecord) {
      session.requireTransactions("multi-locks, read-write locks, semaphores and barriers");
    }
    return record.create(bucket);
  }

  private void createFailed(Throwable error) {
    long age = session.clock.nanos() - created.nanos();
    if (!plainAtFirst && session.isPlain()) {
      // A background connection has reached plain NATS. Each waiter must choose its protocol again.
      fail(new UnavailableException("the store has only just connected: try again", error));
    } else if (error instanceof AlreadyExistsException
        || (isOver() && error instanceof IndeterminateException)) {
      session.requestUrgent(
          bucket -> bucket.getAsync(record.key()), this::createdEarlier, this::createFailed);
    } else if (!isOver() && Session.isRetryable(error) && age < createTimeoutNanos()) {
      waiting.forEach(each -> each.onRetry.accept(error));
      session.afterUrgent(createBackoff.next(), this::create);
    } else if (!isOver() && error instanceof NotFoundException && !bucketReopened) {
      // The session has dropped its handle of the missing bucket, so this request recreates it.
      bucketReopened = true;
      create();
    } else {
      fail(error);
    }
  }

  private long createTimeoutNanos() {
    return Math.min(safeTime().toNanos(), session.options.leaseTtl().toNanos());
  }

  /** Checks whether an earlier create request was applied. */
  private void createdEarlier(Optional<Entry> found) {
    if (found.isPresent() && record.wrote(found.get())) {
      created(found.get().revision());
    } else if (found.isPresent() || record.isShared()) {
      // The other holder of a busy lock may have released it already.
      fail(new AlreadyExistsException("key '" + record.key() + "' was created by another client"));
    } else {
      fail(
          new UnavailableException(
              "lease '" + record.key() + "' ended before its creation was confirmed: try again"));
    }
  }

  private void created(long revision) {
    var instance = new LeaseRef(record.key(), revision);
    var begun =
        new LeaseValidity(
            session.clock,
            ttl(),
            margin,
            created,
            () -> session.postUrgent(this::ended),
            () -> renewal().inDoubt());
    renewal = new LeaseRenewal(session, record, begun, created, revision, this::confirmed);
    ref = instance;
    validity = begun;
    if (isOver()) {
      begun.end(new LossReason.Closed());
      end.now();
      return;
    }
    phase = Phase.LIVE;
    renewal.begin();
    watchDeadline();
    session.ready(this);
    var ready = List.copyOf(waiting);
    waiting.clear();
    ready.forEach(each -> each.ready.run());
  }

  private void fail(Throwable error) {
    phase = Phase.OVER;
    session.forget(this);
    end.gone.complete(false);
    var failed = List.copyOf(waiting);
    waiting.clear();
    failed.forEach(each -> each.failed.accept(error));
  }

  /** Turns background renewals on, which is the default, or off. */
  public void keepAlive(boolean enabled) {
    renewal().setAutomatic(enabled);
  }

  /** Sends a renewal now, unless one has just been sent. */
  public void renewNow() {
    renewal().renewNow();
  }

  /** Requests a renewal with the key's current value and returns its sequence number. */
  public long forceRenewal() {
    return renewal().forceRenewal();
  }

  /** Returns the sequence number of the last confirmed renewal. */
  public long lastRenewal() {
    return renewal().lastConfirmed();
  }

  /** Reads the lease to find its last applied renewal, or that it has ended. */
  public void verify() {
    renewal().verify();
  }

  private void confirmed() {
    atRisk = false;
    watchDeadline();
    List.copyOf(listeners).forEach(LeaseListener::confirmed);
  }

  private long riskyNanos() {
    return safeTime().toNanos() / 3;
  }

  private void watchDeadline() {
    deadlineTimer.cancel();
    if (validity().ended() != null) {
      return;
    }
    long left = validity().nanosLeft();
    if (!renewal().isAutomatic()) {
      deadlineTimer = session.afterUrgent(Duration.ofNanos(Math.max(1, left)), this::watchDeadline);
      return;
    }
    long riskyNanos = riskyNanos();
    if (left <= riskyNanos && !atRisk) {
      atRisk = true;
      session.lateWarning.report(record.key(), Duration.ofNanos(left));
      session.events.late();
      List.copyOf(listeners).forEach(LeaseListener::atRisk);
    }
    long pause = left - riskyNanos;
    if (atRisk) {
      renewNow();
      pause = Math.min(left, riskyNanos / 3);
    }
    deadlineTimer = session.afterUrgent(Duration.ofNanos(Math.max(1, pause)), this::watchDeadline);
  }

  /** Does what a timer should have done, if an error has swallowed it. */
  void check() {
    if (validity == null || isOver()) {
      return;
    }
    if (validity.ended() != null) {
      session.postUrgent(this::ended);
      return;
    }
    // Renews at once if the wall clock has stepped.
    var unused = validity.remaining();
    renewal().renewIfOverdue();
    if (!atRisk && renewal().isAutomatic() && validity.nanosLeft() <= riskyNanos()) {
      watchDeadline();
    }
  }

  /** Ends the validity after an error in this client. {@link #abort} must follow. */
  void distrust(LossReason reason) {
    if (validity != null) {
      expiresAfterError |=
          session.expiresAfterErrors && listeners.stream().anyMatch(LeaseListener::isHolder);
      phase = isOver() ? phase : Phase.DISTRUSTED;
      validity.end(reason);
    }
  }

  /** Returns whether an error has ended this lease, and its keys stay until it expires. */
  public boolean expiresAfterError() {
    return expiresAfterError;
  }

  /** Ends the lease from whatever state an error has left it in. */
  void abort(Throwable error) {
    if (validity == null) {
      fail(error);
    } else {
      cleanUp(true);
    }
  }

  private void ended() {
    if (!isOver()) {
      cleanUp(phase == Phase.DISTRUSTED);
    }
  }

  /** Notifies the holders and then deletes the lease. It is repeated after an error. */
  private void cleanUp(boolean afterError) {
    boolean first = !isOver();
    phase = Phase.OVER;
    var reason = validity().ended();
    if (reason == null) {
      throw new IllegalStateException("lease '" + record.key() + "' ended without a reason");
    }
    renewal().end();
    deadlineTimer.cancel();
    session.forget(this);
    if (tickets != null) {
      tickets.close();
    }
    if (evictionMonitor != null) {
      evictionMonitor.end();
    }
    boolean aborted = afterError && !(reason instanceof LossReason.Closed);
    if (aborted && expiresAfterError) {
      end.byExpiry();
    } else if (aborted || reason instanceof LossReason.UnreachablePastDeadline) {
      end.afterMargin();
    } else {
      end.now();
    }
    for (LeaseListener listener : List.copyOf(listeners)) {
      listener.lost(reason);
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

  private static Duration excess(Duration time, Duration limit) {
    Duration difference = time.minus(limit);
    return difference.isNegative() ? Duration.ZERO : difference;
  }

  /** Returns whether the lease ended for a reason other than closing. */
  boolean isLost() {
    return validity != null
        && validity.ended() != null
        && !(validity.ended() instanceof LossReason.Closed);
  }

  /** Returns the future of {@link #close} without closing the lease. */
  CompletableFuture<Boolean> gone() {
    return end.gone;
  }

  /**
   * Ends the lease. The future completes when it is deleted or left to expire, with whether it was
   * still alive.
   */
  public CompletableFuture<Boolean> close() {
    if (!isAbandoned()) {
      end.policy = LeaseEnd.Policy.DELETE;
    }
    if (validity != null) {
      validity.end(new LossReason.Closed());
      // After a close no holder needs the safety margin, so delete a lost lease now.
      // This does nothing to a lease that was alive until here, which cleanUp ends later.
      end.delete();
    } else if (!isOver()) {
      phase = Phase.OVER;
      var failed = List.copyOf(waiting);
      waiting.clear();
      failed.forEach(
          each -> each.failed.accept(new UnavailableException("the lock client is closed")));
    }
    return end.gone;
  }

  /** Returns why the lease could not be deleted after it ended, or null. */
  public @Nullable Throwable deleteFailure() {
    return end.failure;
  }

  /**
   * Keeps a lease that this mailbox task has closed, until {@link #deleteAbandoned} or its expiry.
   */
  public void abandon() {
    end.policy = LeaseEnd.Policy.EXPIRE;
  }

  /** Deletes an abandoned lease. Awaits no timer, because a closed client may have none. */
  public CompletableFuture<Void> deleteAbandoned() {
    end.delete();
    return end.attempted;
  }

  /** Leaves the lease in the store after its local deadline, until {@link #close} or its expiry. */
  public void keepAfterLoss() {
    end.policy = LeaseEnd.Policy.KEEP_AFTER_LOSS;
  }

  public boolean isAbandoned() {
    return end.policy == LeaseEnd.Policy.EXPIRE;
  }
}
