package io.holdfast.locks.internal.shared;

import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.LeasedAttempt;
import io.holdfast.locks.internal.protocol.RequesterId;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;

/**
 * A request for a read hold, write hold or permit.
 *
 * @param holders the prefix of the holder's key
 * @param queueing whether to wait if it is unavailable
 */
record SharedRequest(
    SharedKeys keys,
    String holders,
    AdmissionRule admission,
    HoldTimes times,
    boolean queueing,
    RequesterId requester)
    implements Acquisition.Request {
  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public String description() {
    return keys.toString();
  }

  @Override
  public String mode() {
    return keys.line() + admission.blockers() + admission.permits();
  }

  @Override
  public String blockedReason() {
    return admission.blockedReason();
  }

  @Override
  public String queue() {
    return keys.line();
  }

  @Override
  public AcquireAttempt attempt(Session session, AttemptListener ending) {
    return new LeasedAttempt(
        session, ending, lease -> new SharedAttempt(session, lease, this, ending));
  }
}
