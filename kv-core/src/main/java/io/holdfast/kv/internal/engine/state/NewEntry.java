package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.Ttl;
import org.jspecify.annotations.Nullable;

/**
 * An entry that has not yet been assigned a revision.
 *
 * @param ttl the requested TTL, which the bucket may extend
 * @param replacesHistory whether the entry replaces the key's entire history
 */
record NewEntry(
    String key,
    EntryKind kind,
    MarkerReason reason,
    Bytes value,
    Headers headers,
    Ttl ttl,
    @Nullable LeaseRef owner,
    boolean replacesHistory) {

  static NewEntry of(Operation operation) {
    if (operation instanceof Operation.Put put) {
      return new NewEntry(
          put.key(),
          EntryKind.PUT,
          MarkerReason.CLIENT,
          put.value(),
          put.headers(),
          put.ttl(),
          put.owner(),
          put.rollup() == Rollup.KEY);
    }
    if (operation instanceof Operation.HandOver) {
      throw new IllegalStateException(
          "hand-over was not expanded before being applied: " + operation);
    }
    boolean purge = operation instanceof Operation.Purge;
    return new NewEntry(
        operation.key(),
        purge ? EntryKind.PURGE : EntryKind.DELETE,
        MarkerReason.CLIENT,
        Bytes.EMPTY,
        operation.headers(),
        operation.ttl(),
        null,
        purge);
  }

  /** Creates the marker for an expired key or a key whose lease ended. */
  static NewEntry marker(String key, MarkerReason reason, Ttl ttl) {
    return new NewEntry(key, EntryKind.PURGE, reason, Bytes.EMPTY, Headers.NONE, ttl, null, true);
  }
}
