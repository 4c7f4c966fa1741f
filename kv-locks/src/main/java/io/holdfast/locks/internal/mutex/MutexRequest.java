package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.ExclusiveRequest;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.LeasedAttempt;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.session.Session;
import java.util.List;

/**
 * A request for a mutex.
 *
 * @param value the value to publish while it is held
 * @param queueing whether to wait if it is unavailable
 * @param times the minimum and maximum hold times
 */
record MutexRequest(
    LockKeys keys, Bytes value, boolean queueing, HoldTimes times, Requester requester)
    implements ExclusiveRequest {
  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public String exclusiveKey() {
    return keys.lock();
  }

  @Override
  public void applyTo(HeldLock retaken) {
    if (!value.equals(Bytes.EMPTY)) {
      var _ = retaken.updateValueAsync(value);
    }
  }

  @Override
  public Object kind() {
    return List.of(keys.lock(), value);
  }

  @Override
  public Acquisition.Request anonymous() {
    return new MutexRequest(keys, value, queueing, times, Requester.ANONYMOUS);
  }

  @Override
  public AcquireAttempt attempt(Session session, AttemptListener ending) {
    return session.isPlain()
        ? new PlainAttempt(session, this, ending)
        : new LeasedAttempt(
            session, ending, lease -> new MutexAttempt(session, lease, this, ending));
  }
}
