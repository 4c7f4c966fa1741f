package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import java.util.Optional;

/**
 * Renews a lease by writing its key, where a keep-alive cannot. Each write stores its sequence
 * number, so that a read shows which one was applied. Each expects the last known revision of the
 * key, so that it cannot revive an expired lease; of those that expect the same revision, one
 * succeeds.
 *
 * <p>For example, renewal 1 is slow, and renewal 2 is sent at the same revision. If the reply to 1
 * then arrives, 2 must fail, so {@link #onReply} sends 3 at once with the new revision, and {@link
 * #onError} ignores the failure of 2. If 2 fails first, {@link #verify} reads the key to learn
 * whether 1 was applied or the lease is gone.
 *
 * <p>Confined to the session's mailbox.
 */
final class LeaseRewrite {
  private final Session session;
  private final LeasedKey record;
  private final LeaseValidity validity;
  private final LeaseRenewal renewal;
  private final long creationRevision;

  /** The last known revision of the lease key. A write applies only at that revision. */
  private long revision;

  // The sequence number of the last write, and the value of revision when it was sent.
  private long lastSent;
  private long lastExpectedRevision;

  LeaseRewrite(
      Session session,
      LeasedKey record,
      LeaseValidity validity,
      LeaseRenewal renewal,
      long revision) {
    this.session = session;
    this.record = record;
    this.validity = validity;
    this.renewal = renewal;
    this.creationRevision = revision;
    this.revision = revision;
  }

  long revision() {
    return revision;
  }

  void send(long number, Timestamp now) {
    var value = record.value();
    long expectedRevision = revision;
    lastSent = number;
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
    session.renewals.recordRoundTrip(session.leaseClock.nanos() - sendTime.nanos());
    boolean laterWritesWillFail = number < lastSent && newRevision > revision;
    revision = Math.max(revision, newRevision);
    renewal.onWritten(number, sendTime, laterWritesWillFail);
  }

  private void onError(
      long number, Timestamp sendTime, Bytes value, long expectedRevision, Throwable error) {
    if (!renewal.isStopped() && isRefusal(error)) {
      record.refused(value, error);
    }
    renewal.onFailed(number, sendTime);
    // If a later write expects a newer revision, its reply makes a read unnecessary.
    if (!(error instanceof WrongRevisionException && expectedRevision < lastExpectedRevision)) {
      retryOrEnd(error);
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

  private void retryOrEnd(Throwable error) {
    if (renewal.isStopped()) {
      return;
    }
    if (error instanceof WrongRevisionException) {
      // Either another write was applied without its reply arriving first, or the lease is gone.
      verify();
    } else if (error instanceof NotFoundException) {
      // The bucket is gone, and every lease with it.
      validity.end(new LossReason.Forced());
    } else {
      renewal.retry(error);
    }
  }

  /** Reads the lease to find its last applied write, or that it has ended. */
  void verify() {
    if (!renewal.isStopped()) {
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
    revision = Math.max(revision, found.get().revision());
    renewal.onVerified(number);
  }
}
