package io.holdfast.locks;

import io.holdfast.kv.FencingToken;

/** A successful attempt. */
interface Granted {
  /** Returns the lease that owns the hold. */
  Lease lease();

  HoldKeys keys();

  /** Returns the attempt ID stored in the lock entry. */
  String id();

  /** Returns the entry that was written with {@code token} at {@code revision}. */
  HoldEntry entry(FencingToken token, long revision, HoldSpan span);
}
