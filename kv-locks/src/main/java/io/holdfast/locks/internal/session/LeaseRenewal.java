package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Renews a lease every third of its TTL, without waiting for late replies. Several renewals can
 * therefore be unconfirmed. Each has a sequence number, which it stores in the lease key, so that a
 * read shows which one was applied. Each expects the last known revision of that key, so that it
 * cannot revive an expired lease; of those that expect the same revision, one succeeds.
 *
 * <p>A renewal takes these steps:
 *
 * <ol>
 *   <li>The timer or {@link #renewEarly} marks it as due, or a caller {@linkplain #requestRenewal
 *       requests} it.
 *   <li>{@link #enqueue} submits it to the session's {@link RenewalWindow}, which has a slot for
 *       each of a limited number of unanswered renewals.
 *   <li>The window calls {@link #send} when a slot is free.
 *   <li>{@link #confirm} extends the lease's validity, counted from the time of sending.
 * </ol>
 *
 * <p>A renewal that is due is sent even while the last one is unanswered, unless renewals are not
 * automatic. One that is requested waits for that answer.
 *
 * <p>For example, renewal 1 is slow, and renewal 2 is sent at the same revision. If the reply to 1
 * then arrives, 2 must fail, so {@link #onReply} sends 3 at once with the new revision, and {@link
 * #onError} ignores the failure of 2. If 2 fails first, {@link #verify} reads the key to learn
 * whether 1 was applied or the lease is gone.
 *
 * <p>A failed renewal is retried until the validity ends. This class ends it only if the store
 * shows that the lease or its bucket is gone.
 *
 * <p>Confined to the session's mailbox, except for {@link #onSuspend}.
 */
final class LeaseRenewal {
  private static final Log log = Log.of(LeaseRenewal.class);

  private final Session session;
  private final LeasedKey record;
  private final LeaseValidity validity;
  private final Runnable onConfirmed;
  private final long creationRevision;

  /** Keeps readers of the validity from posting a task each after a suspend. */
  private final AtomicBoolean suspendPosted = new AtomicBoolean();

  /** The send times of unconfirmed renewals, by sequence number. */
  private final TreeMap<Long, Timestamp> unconfirmed = new TreeMap<>();

  /** The last known revision of the lease key. A renewal applies only at that revision. */
  private long revision;

  /** The value of {@link #revision} when renewal {@link #lastSent} was sent. */
  private long lastExpectedRevision;

  // Sequence numbers of renewals, with lastConfirmed <= lastSent. The creation has number 0.
  private long lastSent;
  private long lastConfirmed;

  /** When renewal {@link #lastConfirmed} was sent. */
  private Timestamp confirmedSendTime;

  /** Whether renewals are sent when they are due, and not only on request. */
  private boolean automatic = true;

  /** Whether a renewal has come due and has not been sent yet. */
  private boolean due;

  /** Whether a caller has requested a renewal that has not been sent yet. */
  private boolean requested;

  /** Whether renewal {@link #lastSent} has not been answered. */
  private boolean awaitingReply;

  private boolean stopped;
  private Backoff backoff;
  private Scheduler.Cancellation timer = () -> {};

  /** When {@link #timer} should fire. */
  private long timerNanos;

  /**
   * Creates the renewal loop without starting it.
   *
   * @param created when the create request was first sent
   * @param revision the revision at which the lease was created
   * @param onConfirmed called when the validity is extended
   */
  LeaseRenewal(
      Session session,
      LeasedKey record,
      LeaseValidity validity,
      Timestamp created,
      long revision,
      Runnable onConfirmed) {
    this.session = session;
    this.record = record;
    this.validity = validity;
    this.confirmedSendTime = created;
    this.timerNanos = created.nanos();
    this.creationRevision = revision;
    this.revision = revision;
    this.onConfirmed = onConfirmed;
    this.backoff = session.backoff(record.ttl());
  }

  void start() {
    schedule(untilNext(confirmedSendTime));
  }

  void stop() {
    stopped = true;
    timer.cancel();
    // The lease may both wait for a slot and occupy one.
    session.renewals.withdraw(this);
    session.renewals.freeSlot(this);
    session.renewals.sendWaiting();
  }

  /** While this is off, only {@link #requestRenewal} sends a renewal. */
  void setAutomatic(boolean enabled) {
    automatic = enabled;
    if (due) {
      markDue();
    }
  }

  boolean isAutomatic() {
    return automatic;
  }

  /** Returns the last known revision of the lease key. */
  long revision() {
    return revision;
  }

  /** Returns the sequence number of the last confirmed renewal, or 0 if there is none. */
  long lastConfirmed() {
    return lastConfirmed;
  }

  /** Returns the time since the last confirmed renewal was sent. */
  Duration sinceConfirmed() {
    return since(confirmedSendTime);
  }

  /**
   * Renews early after an apparent machine suspend, to learn if the lease survived. Thread-safe.
   */
  void onSuspend() {
    if (suspendPosted.compareAndSet(false, true)) {
      session.postUrgent(this::renewEarly);
    }
  }

  /** Marks a renewal as due now, unless one that was just sent is still unconfirmed. */
  void renewEarly() {
    boolean recent =
        !unconfirmed.isEmpty()
            && session.clock.nanos() - unconfirmed.lastEntry().getValue().nanos()
                < record.ttl().toNanos() / 20;
    if (!recent) {
      markDue();
    }
    suspendPosted.set(false);
  }

  /** Marks a renewal as due if the timer is late, because an error may have swallowed it. */
  void checkTimer() {
    if (session.clock.nanos() - timerNanos > record.ttl().toNanos() / 20) {
      markDue();
    }
  }

  private void markDue() {
    due = true;
    if (automatic) {
      enqueue();
    }
  }

  /**
   * Requests a renewal and returns the sequence number that it will have. Calls during a renewal
   * share the next one, because concurrent renewals expect the same revision and all but one would
   * fail.
   */
  long requestRenewal() {
    requested = true;
    long number = lastSent + 1;
    enqueueIfRequested();
    return number;
  }

  private void enqueueIfRequested() {
    if (requested && !awaitingReply) {
      enqueue();
    }
  }

  /** Submits a renewal to the window, which sends the most urgent ones first. */
  private void enqueue() {
    if (!isWanted()) {
      return;
    }
    // A second renewal is not urgent, because the unanswered one will probably succeed.
    Timestamp latest =
        awaitingReply && !unconfirmed.isEmpty()
            ? unconfirmed.lastEntry().getValue()
            : confirmedSendTime;
    long safeNanos = record.ttl().minus(session.margin(record.ttl())).toNanos();
    boolean replyOverdue = since(latest).toNanos() > record.ttl().toNanos() / 4;
    if (!awaitingReply || replyOverdue) {
      // Requests that get no reply must not fill the window until they time out.
      session.renewals.freeSlot(this);
    }
    session.renewals.submit(this, latest.nanos() + safeNanos, requested);
  }

  /** Returns whether a renewal that is due or requested should still be sent. */
  boolean isWanted() {
    return !stopped && validity.ended() == null && (automatic || requested);
  }

  /** Sends a renewal. Only the window calls this. */
  void send() {
    var now = Timestamp.now(session.clock);
    unconfirmed
        .values()
        .removeIf(earlier -> now.nanos() - earlier.nanos() > record.ttl().toNanos());
    due = false;
    requested = false;
    awaitingReply = true;
    long number = ++lastSent;
    unconfirmed.put(number, now);
    schedule(untilNext(now));
    var value = record.value();
    long expectedRevision = revision;
    lastExpectedRevision = expectedRevision;
    // The lambda runs at once, or with a revision at least as new once the bucket has reopened.
    session.requestUrgent(
        bucket ->
            bucket.updateAsync(
                record.key(), value, revision, record.options(number, creationRevision)),
        newRevision -> onReply(number, now, newRevision),
        error -> onError(number, now, value, expectedRevision, error));
  }

  private void onReply(long number, Timestamp sendTime, long newRevision) {
    Duration took = since(sendTime);
    session.events.renewed(true, took);
    session.renewals.recordRoundTrip(took.toNanos());
    boolean laterRenewalsWillFail = number < lastSent && newRevision > revision;
    confirm(number, newRevision);
    endWaitFor(number);
    if (laterRenewalsWillFail) {
      // The later renewals expect the old revision, so their replies are not worth awaiting.
      awaitingReply = false;
      markDue();
    }
    enqueueIfRequested();
  }

  private void onError(
      long number, Timestamp sendTime, Bytes value, long expectedRevision, Throwable error) {
    session.events.renewed(false, since(sendTime));
    if (!stopped && isRefusal(error)) {
      record.refused(value, error);
    }
    if (number == lastSent) {
      // The failure determines when to retry.
      session.renewals.withdraw(this);
    }
    endWaitFor(number);
    // If a later renewal expects a newer revision, its reply makes a read unnecessary.
    if (!(error instanceof WrongRevisionException && expectedRevision < lastExpectedRevision)) {
      retryOrEnd(error);
    }
  }

  /** Frees the lease's slot in the window, unless a later renewal has taken it over. */
  private void endWaitFor(long number) {
    if (number == lastSent) {
      awaitingReply = false;
      session.renewals.freeSlot(this);
      session.renewals.sendWaiting();
    }
  }

  /**
   * Returns whether the failure is final, and says nothing about the lease, as for a rejected
   * value.
   */
  private static boolean isRefusal(Throwable error) {
    return !Session.isRetryable(error)
        && !(error instanceof WrongRevisionException)
        && !(error instanceof NotFoundException);
  }

  /**
   * Records that the store has applied a renewal. After the local deadline, that extends nothing.
   */
  private void confirm(long number, long newRevision) {
    revision = Math.max(revision, newRevision);
    var sendTime = unconfirmed.get(number);
    unconfirmed.headMap(number, true).clear();
    if (stopped || sendTime == null || !validity.confirm(sendTime)) {
      return;
    }
    confirmedSendTime = sendTime;
    lastConfirmed = number;
    backoff = session.backoff(record.ttl());
    onConfirmed.run();
  }

  private void retryOrEnd(Throwable error) {
    if (stopped) {
      return;
    }
    if (error instanceof WrongRevisionException) {
      // Either another renewal was applied without its reply arriving first, or the lease is gone.
      verify();
    } else if (error instanceof NotFoundException) {
      // The bucket is gone, and every lease with it.
      validity.end(new LossReason.Forced());
    } else {
      log.debug("Renewal of lease {} failed, trying again", record.key(), error);
      schedule(backoff.next());
    }
  }

  /** Reads the lease to find its last applied renewal, or that it has ended. */
  void verify() {
    if (!stopped) {
      session.requestUrgent(
          bucket -> bucket.getAsync(record.key()), this::onLeaseRead, this::retryOrEnd);
    }
  }

  private void onLeaseRead(Optional<Entry> found) {
    if (found.isEmpty()) {
      // The lease is lost. Its history only tells whether it expired or was deleted.
      session.requestUrgent(
          bucket -> bucket.historyAsync(record.key()),
          history -> validity.end(LeaseRecord.reasonIn(history.items())),
          unknown -> validity.end(new LossReason.Expired()));
      return;
    }
    if (!record.wrote(found.get())) {
      validity.end(new LossReason.Expired());
      return;
    }
    long number = LeaseRecord.renewalOf(found.get());
    if (number == 0 && found.get().revision() != creationRevision) {
      // The lease expired and a delayed create request then recreated the key. That entry owns
      // nothing and will expire.
      validity.end(new LossReason.Expired());
      return;
    }
    confirm(number, found.get().revision());
    schedule(unconfirmed.isEmpty() ? untilNext(Timestamp.now(session.clock)) : backoff.next());
    enqueueIfRequested();
  }

  private void schedule(Duration delay) {
    timer.cancel();
    timerNanos = session.clock.nanos() + delay.toNanos();
    timer = session.afterRepeatable(delay, this::markDue);
  }

  /** Returns the time until a third of the TTL after {@code from}, with a jitter of 10%. */
  private Duration untilNext(Timestamp from) {
    double third = record.ttl().toNanos() / 3.0;
    double jittered = third * (0.9 + 0.2 * session.options.random().nextDouble());
    return Duration.ofNanos((long) jittered - (session.clock.nanos() - from.nanos()));
  }

  private Duration since(Timestamp moment) {
    return Duration.ofNanos(session.clock.nanos() - moment.nanos());
  }
}
