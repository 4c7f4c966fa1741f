package io.holdfast.locks.internal.session;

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
 * Renews a lease every third of its TTL, without waiting for late replies (guarantees G25, G29).
 * Renewals pass through the session's {@link RenewalWindow}. Confined to the session's mailbox,
 * except for {@link #inDoubt}.
 */
final class LeaseRenewal {
  private static final Log log = Log.of(LeaseRenewal.class);

  private final Session session;
  private final LeasedKey record;
  private final LeaseValidity validity;
  private final Runnable onConfirmed;
  private final AtomicBoolean doubtPosted = new AtomicBoolean();

  /** The send times of unconfirmed renewals, by sequence number. */
  private final TreeMap<Long, Timestamp> sent = new TreeMap<>();

  private final long creationRevision;
  private long revision;

  /** The revision that the latest renewal expects. */
  private long lastExpected;

  private long renewals;
  private long lastConfirmed;
  private long dueNanos;
  private boolean over;
  private boolean automatic = true;

  /** Whether a renewal came due while {@link #automatic} was off. */
  private boolean overdue;

  /** Whether the latest renewal has not been answered. */
  private boolean awaitingReply;

  /** Whether a caller needs a renewal that has not been sent yet. */
  private boolean requested;

  private Timestamp confirmed;
  private Backoff backoff;
  private Scheduler.Cancellation timer = () -> {};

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
    this.confirmed = created;
    this.dueNanos = created.nanos();
    this.creationRevision = revision;
    this.revision = revision;
    this.onConfirmed = onConfirmed;
    this.backoff = session.backoff(record.ttl());
  }

  void begin() {
    schedule(pause(confirmed));
  }

  void end() {
    over = true;
    timer.cancel();
    session.renewals.withdraw(this);
    session.renewals.release(this);
    session.renewals.sendWaiting();
  }

  /** While this is off, only {@link #forceRenewal} sends a renewal. */
  void setAutomatic(boolean enabled) {
    automatic = enabled;
    if (overdue) {
      renewIfAutomatic();
    }
  }

  boolean isAutomatic() {
    return automatic;
  }

  /** Returns the last known revision of the lease key. */
  long revision() {
    return revision;
  }

  /** Returns the time since the last confirmed renewal was sent. */
  Duration sinceConfirmed() {
    return since(confirmed);
  }

  /** Requests a renewal after an apparent machine suspend. Thread-safe. */
  void inDoubt() {
    if (doubtPosted.compareAndSet(false, true)) {
      session.postUrgent(this::renewNow);
    }
  }

  /** Sends a renewal now, unless one has just been sent. */
  void renewNow() {
    boolean recent =
        !sent.isEmpty()
            && session.clock.nanos() - sent.lastEntry().getValue().nanos()
                < record.ttl().toNanos() / 20;
    if (!recent) {
      renewIfAutomatic();
    }
    doubtPosted.set(false);
  }

  /**
   * Sends a renewal and returns its sequence number. Calls during a renewal share the next one,
   * because concurrent requests expect the same revision and all but one would fail.
   */
  long forceRenewal() {
    requested = true;
    long number = renewals + 1;
    renewIfRequested();
    return number;
  }

  private void renewIfRequested() {
    if (requested && !awaitingReply) {
      renew();
    }
  }

  /** Returns the sequence number of the last confirmed renewal, or 0 if there is none. */
  long lastConfirmed() {
    return lastConfirmed;
  }

  private Duration pause(Timestamp from) {
    double third = record.ttl().toNanos() / 3.0;
    double jittered = third * (0.9 + 0.2 * session.options.random().nextDouble());
    return Duration.ofNanos((long) jittered - (session.clock.nanos() - from.nanos()));
  }

  private void schedule(Duration pause) {
    timer.cancel();
    dueNanos = session.clock.nanos() + pause.toNanos();
    timer = session.afterRepeatable(pause, this::renewIfAutomatic);
  }

  /** Renews if the timer should have, but no renewal has been sent. */
  void renewIfOverdue() {
    if (session.clock.nanos() - dueNanos > record.ttl().toNanos() / 20) {
      renewIfAutomatic();
    }
  }

  private void renewIfAutomatic() {
    overdue = true;
    if (automatic) {
      renew();
    }
  }

  private void renew() {
    if (!isWanted()) {
      return;
    }
    // A second renewal is not urgent, because the unanswered one will probably succeed.
    Timestamp latest = awaitingReply && !sent.isEmpty() ? sent.lastEntry().getValue() : confirmed;
    long safeNanos = record.ttl().minus(session.margin(record.ttl())).toNanos();
    boolean stuck = since(latest).toNanos() > record.ttl().toNanos() / 4;
    if (!awaitingReply || stuck) {
      // Requests that were lost must not fill the window until they time out.
      session.renewals.release(this);
    }
    session.renewals.submit(this, latest.nanos() + safeNanos, requested);
  }

  /** Returns whether a renewal that came due should still be sent. */
  boolean isWanted() {
    return !over && validity.ended() == null && (automatic || requested);
  }

  /** Sends a renewal. Only the window calls this. */
  void send() {
    var now = Timestamp.now(session.clock);
    sent.values().removeIf(earlier -> now.nanos() - earlier.nanos() > record.ttl().toNanos());
    overdue = false;
    requested = false;
    awaitingReply = true;
    long number = ++renewals;
    sent.put(number, now);
    schedule(pause(now));
    var value = record.value();
    long expected = revision;
    lastExpected = expected;
    session.requestUrgent(
        bucket ->
            bucket.updateAsync(
                record.key(), value, revision, record.options(number, creationRevision)),
        newRevision -> {
          Duration took = since(now);
          session.events.renewed(true, took);
          session.renewals.recordRoundTrip(took.toNanos());
          boolean outdatesLater = number < renewals && newRevision > revision;
          renewed(number, newRevision);
          answered(number);
          if (outdatesLater) {
            // The later renewals expect the old revision, so their replies are not worth awaiting.
            awaitingReply = false;
            renewIfAutomatic();
          }
          renewIfRequested();
        },
        error -> {
          session.events.renewed(false, since(now));
          if (!over && isRefusal(error)) {
            record.refused(value, error);
          }
          if (number == renewals) {
            // The failure determines when to retry.
            session.renewals.withdraw(this);
          }
          answered(number);
          // If a later renewal expects a newer revision, its reply makes a read unnecessary.
          if (!(error instanceof WrongRevisionException && expected < lastExpected)) {
            failed(error);
          }
        });
  }

  private void answered(long number) {
    if (number == renewals) {
      awaitingReply = false;
      session.renewals.release(this);
      session.renewals.sendWaiting();
    }
  }

  /** Returns whether the store rejected the value itself. */
  private static boolean isRefusal(Throwable error) {
    return !Session.isRetryable(error)
        && !(error instanceof WrongRevisionException)
        && !(error instanceof NotFoundException);
  }

  private Duration since(Timestamp moment) {
    return Duration.ofNanos(session.clock.nanos() - moment.nanos());
  }

  private void renewed(long number, long newRevision) {
    revision = Math.max(revision, newRevision);
    var first = sent.get(number);
    sent.headMap(number, true).clear();
    if (over || first == null || !validity.confirm(first)) {
      return;
    }
    confirmed = first;
    lastConfirmed = number;
    backoff = session.backoff(record.ttl());
    onConfirmed.run();
  }

  private void failed(Throwable error) {
    if (over) {
      return;
    }
    if (error instanceof WrongRevisionException) {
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
    if (!over) {
      session.requestUrgent(bucket -> bucket.getAsync(record.key()), this::verified, this::failed);
    }
  }

  private void verified(Optional<Entry> found) {
    if (found.isEmpty()) {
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
    renewed(number, found.get().revision());
    schedule(sent.isEmpty() ? pause(Timestamp.now(session.clock)) : backoff.next());
    renewIfRequested();
  }
}
