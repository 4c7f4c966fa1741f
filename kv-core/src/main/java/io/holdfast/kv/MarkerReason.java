package io.holdfast.kv;

/** The reason a delete or purge marker was written. */
public enum MarkerReason {
  /** A client deleted or purged the key. */
  CLIENT,
  /** The key's or bucket's TTL elapsed (NATS marker reason {@code MaxAge}). */
  EXPIRED,
  /** The lease that owned the key ended. */
  LEASE_ENDED
}
