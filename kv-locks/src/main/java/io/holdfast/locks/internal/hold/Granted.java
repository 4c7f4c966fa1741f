package io.holdfast.locks.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.session.SessionLease;

/** A successful attempt. */
public interface Granted {
  /** Returns the lease that owns the hold. */
  SessionLease lease();

  HoldKeys keys();

  /** Returns the attempt ID stored in the lock entry. */
  String id();

  /** Returns the entry that was written with {@code token} at {@code revision}. */
  HoldEntry entry(FencingToken token, long revision, HoldClock holdClock);
}
