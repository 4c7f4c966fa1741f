package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.kv.internal.engine.table.QuotaSource;

/**
 * The part of a snapshot that belongs to no bucket.
 *
 * @param incarnations the highest bucket incarnation assigned so far
 */
record SnapshotHeader(
    long appliedIndex,
    long wallNanos,
    long leaseNanos,
    long incarnations,
    Quota.Setting quota,
    LockDelays delays,
    MemberList members) {
  /** Returns the oldest snapshot format that can represent this header, and at least 4. */
  int format() {
    if (!delays.buckets().isEmpty()) {
      return SnapshotWriter.WITH_BUCKET_DELAYS;
    }
    if (quota.reserveUpgraded()) {
      return Command.UpgradeReserve.FORMAT;
    }
    boolean extended = quota.source() != QuotaSource.LEGACY || delays.store() != 0;
    return extended ? SnapshotWriter.WITH_QUOTA_SOURCE : SnapshotWriter.WITH_MEMBERS;
  }
}
