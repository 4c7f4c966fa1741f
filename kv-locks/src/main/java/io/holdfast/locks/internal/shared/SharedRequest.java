package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.ExclusiveRequest;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.LeasedAttempt;
import io.holdfast.locks.internal.protocol.HolderText;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    Requester requester)
    implements ExclusiveRequest {
  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public String description() {
    return keys.toString();
  }

  @Override
  public String blockedReason() {
    return admission.blockedReason();
  }

  @Override
  public String blockedBy(Entry hold) {
    return blockedReason() + "; it " + HolderText.blocked(hold);
  }

  @Override
  public @Nullable String exclusiveKey() {
    return holders.equals(keys.writers()) ? holders : null;
  }

  @Override
  public Object kind() {
    return List.of(keys, holders, admission.kind());
  }

  /** Readers are admitted together, which a few shared tickets would prevent. */
  @Override
  public Acquisition.@Nullable Request anonymous() {
    return holders.equals(keys.readers())
        ? null
        : new SharedRequest(keys, holders, admission, times, queueing, Requester.ANONYMOUS);
  }

  @Override
  public AcquireAttempt attempt(Session session, AttemptListener ending) {
    return new LeasedAttempt(
        session, ending, lease -> new SharedAttempt(session, lease, this, ending));
  }
}
