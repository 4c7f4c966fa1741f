package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.engine.table.StateUsage;

/** The immutable result of applying a command, identical on every replica. */
public sealed interface Outcome {
  /**
   * A write was applied. Operation {@code i} has revision {@code firstRevision + i}.
   *
   * @param incarnation the bucket incarnation
   * @param operations the number of revisions consumed; see {@link
   *     io.holdfast.kv.Operation.HandOver}
   * @param duplicate whether this is the stored outcome of an earlier write with the same ID
   */
  record Written(long incarnation, long firstRevision, int operations, boolean duplicate)
      implements Outcome {
    /** Returns the revision of the last operation. */
    public long lastRevision() {
      return firstRevision + operations - 1;
    }
  }

  /** The bucket has the requested configuration. {@code created} is false if it already existed. */
  record BucketReady(long incarnation, boolean created) implements Outcome {}

  /** A keep-alive was applied to a bucket that has this incarnation and last revision. */
  record KeptAlive(long incarnation, long revision, LeaseKeeper.Result result) implements Outcome {}

  /** The command removed {@code count} buckets or entries. */
  record Removed(long count) implements Outcome {}

  /** An expiry command removed {@code expired} keys, or none if its term was stale. */
  record Advanced(long expired) implements Outcome {
    /**
     * Returns whether another expiry command should follow immediately. Returns false if this one
     * made no progress because its term was stale; the next tick retries.
     *
     * @param before the earliest deadline before the command
     * @param next the earliest deadline after the command
     * @param now the lease time of the command's log entry
     */
    public boolean leavesMoreDue(LeaseTime before, LeaseTime next, LeaseTime now) {
      return (expired > 0 || !next.equals(before)) && next.compareTo(now) <= 0;
    }
  }

  /** The quota was set to {@code bytes}, which may be {@link StateUsage#NO_QUOTA}. */
  record QuotaSet(long bytes) implements Outcome {}

  /** The member list was updated to {@code version}. */
  record MembersSet(long version) implements Outcome {}

  /** The command was rejected and changed nothing. */
  record Refused(Refusal refusal) implements Outcome {}
}
