package io.holdfast.kv.state;

import io.holdfast.kv.log.MemberList;
import io.holdfast.kv.watch.QuotaSource;

/**
 * The part of a snapshot that belongs to no bucket.
 *
 * @param incarnations the highest bucket incarnation assigned so far
 * @param grantsFrom the lease time before which no key may be given an owner; 0 unless restored
 */
record SnapshotHeader(
    long appliedIndex,
    long wallNanos,
    long leaseNanos,
    long incarnations,
    Quota.Setting quota,
    long grantsFrom,
    MemberList members) {
  /** Returns whether the first release's format cannot represent this state. */
  boolean needsVersion5() {
    return quota.source() != QuotaSource.LEGACY || grantsFrom != 0;
  }
}
