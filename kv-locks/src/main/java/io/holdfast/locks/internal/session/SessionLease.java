package io.holdfast.locks.internal.session;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LeaseStatus;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.LossRecord;
import io.holdfast.locks.internal.flow.LocalQueues;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.session.LeaseTerm.Timestamp;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A lease that is created once, renewed until it is lost or closed, and then deleted (guarantees
 * G25, G29). Most accessors require it to be ready. Confined to the session's mailbox. Any thread
 * may call {@link #term}, {@link #alive} and {@link #status}.
 */
public final class SessionLease {
  private static final Logger log = LoggerFactory.getLogger(SessionLease.class);

  private final Session session;
  private final LeasedKey record;
  private final boolean plainAtFirst;
  private final Duration margin;
  private final Timestamp created;
  private final Backoff createBackoff;
  private final Set<LeaseListener> listeners = new LinkedHashSet<>();
  private final List<Pending> waiting = new ArrayList<>();
  private final CompletableFuture<Boolean> gone = new CompletableFuture<>();

  private final LocalQueues queues = new LocalQueues();
  private @Nullable LeaseRef ref;
  private @Nullable LeaseTerm term;
  private @Nullable LeaseRenewal renewal;
  private volatile boolean atRisk;
  private boolean over;
  private boolean bucketReopened;
  private boolean abandoned;
  private boolean keptAfterLoss;

  /** Whether the lease was ended because of an error in this client. */
  private boolean distrusted;

  private @Nullable Throwable deleteFailure;
  private Scheduler.Cancellation deadlineTimer = () -> {};
  private @Nullable TicketWatch tickets;
  private @Nullable EvictionMonitor evictionMonitor;

  /** The timer of a delayed deletion, or null. */
  private Scheduler.@Nullable Cancellation leaving;

  SessionLease(Session session, LeasedKey record) {
    this.session = session;
    this.record = record;
    this.plainAtFirst = session.isPlain();
    this.margin = session.margin(record.ttl());
    this.created = Timestamp.now(session.clock);
    this.createBackoff = session.backoff(record.ttl());
  }

  private record Pending(Runnable ready, Consumer<Throwable> onRetry, Consumer<Throwable> failed) {}

  public LeaseRef ref() {
    return ready(ref);
  }

  public LeaseTerm term() {
    return ready(term);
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
          new EvictionMonitor(session, ref(), () -> term().end(new LossReason.Forced()));
    }
    return evictionMonitor;
  }

  /** Returns the current status. Thread-safe. */
  LeaseStatus status() {
    // Called first because it may end the term.
    Duration left = term().remaining();
    LossReason ended = term().ended();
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

  /**
   * Calls {@code ready} once the lease exists, or {@code failed} if it cannot be created.
   *
   * @param onRetry called on each retryable error until then
   */
  public void whenReady(Runnable ready, Consumer<Throwable> onRetry, Consumer<Throwable> failed) {
    if (term != null) {
      ready.run();
    } else {
      waiting.add(new Pending(ready, onRetry, failed));
    }
  }

  public void add(LeaseListener listener) {
    LossReason ended = term().ended();
    if (over && ended != null) {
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
        || (over && error instanceof IndeterminateException)) {
      session.requestUrgent(
          bucket -> bucket.getAsync(record.key()), this::createdEarlier, this::createFailed);
    } else if (!over && Session.isRetryable(error) && age < createTimeoutNanos()) {
      waiting.forEach(each -> each.onRetry.accept(error));
      session.afterUrgent(createBackoff.next(), this::create);
    } else if (!over && error instanceof NotFoundException && !bucketReopened) {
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
        new LeaseTerm(
            session.clock,
            ttl(),
            margin,
            created,
            () -> session.postUrgent(this::ended),
            () -> renewal().inDoubt());
    renewal = new LeaseRenewal(session, record, begun, created, revision, this::confirmed);
    ref = instance;
    term = begun;
    if (over) {
      begun.end(new LossReason.Closed());
      deleteFromStore(session.backoff(), 1, false);
      return;
    }
    renewal.begin();
    watchDeadline();
    session.ready(this);
    var ready = List.copyOf(waiting);
    waiting.clear();
    ready.forEach(each -> each.ready.run());
  }

  private void fail(Throwable error) {
    over = true;
    session.forget(this);
    gone.complete(false);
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
    if (term().ended() != null) {
      return;
    }
    long left = term().nanosLeft();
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
    if (term == null || over) {
      return;
    }
    if (term.ended() != null) {
      session.postUrgent(this::ended);
      return;
    }
    // Renews at once if the wall clock has stepped.
    var unused = term.remaining();
    renewal().renewIfOverdue();
    if (!atRisk && renewal().isAutomatic() && term.nanosLeft() <= riskyNanos()) {
      watchDeadline();
    }
  }

  /** Ends the term after an error in this client. {@link #abort} must follow. */
  void distrust(LossReason reason) {
    distrusted = true;
    if (term != null) {
      term.end(reason);
    }
  }

  /** Ends the lease from whatever state an error has left it in. */
  void abort(Throwable error) {
    if (term == null) {
      fail(error);
    } else {
      boolean first = !over;
      over = true;
      cleanUp(first);
    }
  }

  private void ended() {
    if (!over) {
      over = true;
      cleanUp(true);
    }
  }

  /** Notifies the holders and then deletes the lease. It is repeated after an error. */
  private void cleanUp(boolean first) {
    var reason = term().ended();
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
    if (leaving != null) {
      leaving.cancel();
    }
    boolean delayed =
        reason instanceof LossReason.UnreachablePastDeadline
            || (distrusted && !(reason instanceof LossReason.Closed));
    // A listener may close the lease, which ends the delay.
    leaving = delayed || abandoned ? () -> {} : null;
    if (!delayed && abandoned) {
      gone.complete(true);
    } else if (!delayed) {
      deleteFromStore(session.backoff(), 1, false);
    }
    for (LeaseListener listener : List.copyOf(listeners)) {
      listener.lost(reason);
      listeners.remove(listener);
    }
    if (delayed && leaving != null && !keptAfterLoss) {
      // Give holders as much time to stop as expiry in the store would.
      leaving = session.afterUrgent(margin, this::leaveAfterLoss);
    }
    if (first) {
      session.events.leaseLost(reason, excess(ttl(), renewal().sinceConfirmed()));
      // Each lost hold logs its own warning.
      log.atLevel(reason instanceof LossReason.Closed ? Level.DEBUG : Level.INFO)
          .log("Lease {} ended: {}", record.key(), reason.describe());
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
      return margin.compareTo(untilExpiry) < 0 ? margin : untilExpiry;
    }
    return reason instanceof LossReason.UnreachablePastDeadline ? untilExpiry : Duration.ZERO;
  }

  private static Duration excess(Duration time, Duration limit) {
    Duration difference = time.minus(limit);
    return difference.isNegative() ? Duration.ZERO : difference;
  }

  /** Returns whether the lease ended for a reason other than closing. */
  boolean isLost() {
    return term != null && term.ended() != null && !(term.ended() instanceof LossReason.Closed);
  }

  /** Returns the future of {@link #close} without closing the lease. */
  CompletableFuture<Boolean> gone() {
    return gone;
  }

  /**
   * Ends the lease. The future completes when it is deleted or left to expire, with whether it was
   * still alive.
   */
  public CompletableFuture<Boolean> close() {
    keptAfterLoss = false;
    if (term != null) {
      term.end(new LossReason.Closed());
      // After a close no holder needs the safety margin, so delete a lost lease now.
      leave();
    } else if (!over) {
      over = true;
      var failed = List.copyOf(waiting);
      waiting.clear();
      failed.forEach(
          each -> each.failed.accept(new UnavailableException("the lock client is closed")));
    }
    return gone;
  }

  /** Returns why the lease could not be deleted after it ended, or null. */
  public @Nullable Throwable deleteFailure() {
    return deleteFailure;
  }

  /** Makes the next {@link #close} stop the renewals and leave the lease to expire. */
  public void abandon() {
    abandoned = true;
  }

  /** Leaves the lease in the store after its local deadline, until {@link #close} or its expiry. */
  public void keepAfterLoss() {
    keptAfterLoss = true;
  }

  public boolean isAbandoned() {
    return abandoned;
  }

  /**
   * Deletes a lost lease, unless that would delay the renewals of others. The lease then expires
   * within a TTL, during which {@link #close} still deletes it.
   */
  private void leaveAfterLoss() {
    if (leaving != null && session.renewals.isFull()) {
      leaving = session.afterUrgent(ttl(), this::leaveAfterExpiry);
    } else {
      leave();
    }
  }

  private void leaveAfterExpiry() {
    if (leaving != null && session.renewals.isFull()) {
      leaving = null;
      gone.complete(true);
    } else {
      leave();
    }
  }

  /** Performs a delayed deletion immediately. */
  private void leave() {
    if (leaving != null) {
      leaving.cancel();
      leaving = null;
      deleteFromStore(session.backoff(), 1, false);
    }
  }

  /**
   * Deletes the lease, with a bounded number of retries.
   *
   * @param uncertain whether an earlier request may have been applied
   */
  private void deleteFromStore(Backoff backoff, int tries, boolean uncertain) {
    session.requestUrgent(
        bucket -> record.end(bucket, ref(), renewal().revision()),
        alive -> gone.complete(alive || uncertain),
        error -> {
          if (Session.isRetryable(error) && tries < 10) {
            boolean sent = uncertain || error instanceof IndeterminateException;
            session.afterUrgent(backoff.next(), () -> deleteFromStore(backoff, tries + 1, sent));
          } else {
            log.debug(
                "Lease {} was not deleted; it will expire after its TTL", record.key(), error);
            deleteFailure = error instanceof NotFoundException ? null : error;
            gone.complete(deleteFailure != null);
          }
        });
  }
}
