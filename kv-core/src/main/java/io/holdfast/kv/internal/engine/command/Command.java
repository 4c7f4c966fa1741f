package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Condition;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import java.util.List;

/**
 * An immutable change to the replicated state.
 *
 * <p>Constructors validate only structure, because old logs are replayed through them. Limits are
 * checked when a command is applied.
 */
public sealed interface Command {
  /** Creates a bucket. Succeeds without effect if it exists with an equal configuration. */
  record CreateBucket(BucketConfig config) implements Command {}

  /**
   * Like {@link CreateBucket}, but takes the incarnation from the leader's clock and not from the
   * store's time, which stays ahead after a clock was. A leader logs it in place of {@code
   * CreateBucket} while the two differ, and only when all nodes support format {@value #FORMAT}.
   *
   * @param epochMillis the incarnation, unless an earlier bucket has had this or a higher one
   */
  record CreateBucketAt(BucketConfig config, long epochMillis) implements Command {
    /** The format that adds this command. It changes no snapshot, so snapshots skip this number. */
    public static final int FORMAT = 9;
  }

  /** Changes the configuration of an existing bucket. */
  record UpdateBucket(BucketConfig config) implements Command {}

  /** Deletes a bucket with everything in it. */
  record DeleteBucket(String bucket) implements Command {}

  /**
   * Applies {@code operations} to one bucket at consecutive revisions if every condition holds.
   *
   * @param notAfter the latest lease time at which the write may apply, or {@link LeaseTime#NEVER}
   *     for no deadline
   * @param author the user to record in the new entries, or empty. A retry may have another. Submit
   *     one only when all nodes support format {@value #AUTHOR_FORMAT}.
   */
  record Write(
      String bucket,
      List<Condition> conditions,
      List<Operation> operations,
      MessageId id,
      LeaseTime notAfter,
      String author)
      implements Command {
    /** The format that adds the author. It changes no snapshot. */
    public static final int AUTHOR_FORMAT = CreateBucketAt.FORMAT;

    /** Copies the lists. */
    public Write {
      conditions = List.copyOf(conditions);
      operations = List.copyOf(operations);
      if (operations.isEmpty()) {
        throw new InvalidArgumentException(
            "a write to bucket '" + bucket + "' needs at least one operation");
      }
    }

    /** Creates a write without an author. */
    public Write(
        String bucket,
        List<Condition> conditions,
        List<Operation> operations,
        MessageId id,
        LeaseTime notAfter) {
      this(bucket, conditions, operations, id, notAfter, "");
    }

    /** Returns a copy with an author. */
    public Write by(String user) {
      return new Write(bucket, conditions, operations, id, notAfter, user);
    }

    /** Creates a conditional write with one operation. */
    public static Write of(String bucket, Operation operation, Condition... conditions) {
      return new Write(
          bucket, List.of(conditions), List.of(operation), MessageId.NONE, LeaseTime.NEVER);
    }
  }

  /**
   * Restarts the TTLs of leases; see {@link LeaseKeeper}. Submit it only when all nodes support
   * format {@value #FORMAT}.
   *
   * @param urgent whether it must not wait for other commands to share its log entry
   * @param notAfter as for a {@link Write}
   */
  record KeepAlive(
      String bucket, List<LeaseKeeper.Renewal> renewals, boolean urgent, LeaseTime notAfter)
      implements Command {
    /** The format that adds this command. It changes no snapshot. */
    public static final int FORMAT = CreateBucketAt.FORMAT;

    /** Copies the list. */
    public KeepAlive {
      renewals = List.copyOf(renewals);
    }
  }

  /** Removes a single revision without leaving a marker. */
  record RemoveRevision(String bucket, long revision) implements Command {}

  /**
   * Removes entries without leaving markers, like a NATS stream purge.
   *
   * @param filter the keys to purge; {@code >} matches all
   * @param below the exclusive upper revision, or {@link Long#MAX_VALUE} for no bound
   * @param keep the number of newest matching entries to retain
   */
  record PurgeEntries(String bucket, String filter, long below, long keep) implements Command {}

  /**
   * Applies the purge of a compaction, unless its bucket was recreated or restored, which gives the
   * same revisions to other entries. It raises the trace floor to each marker that it removes.
   *
   * @param incarnation the bucket's incarnation; a bucket with another counts as not found
   */
  record Compact(long incarnation, PurgeEntries purge) implements Command {
    /** The format that adds this command. It changes no snapshot, so snapshots skip this number. */
    public static final int FORMAT = 8;
  }

  /**
   * Expires up to 100,000 overdue entries. Retained for replaying old logs; {@link Expire} replaced
   * it because such large batches delay writes.
   */
  record AdvanceTime(long term) implements Command {}

  /**
   * Expires entries due at the log entry's lease time, in (deadline, revision) order. Ignored
   * unless {@code term} equals the log entry's term, so a deposed leader's late tick has no effect.
   *
   * @param most the number of removals after which expiry stops, at least 1; a lease's keys count
   *     toward it but are always removed with the lease
   */
  record Expire(long term, int most) implements Command {
    /** The default batch size, which takes a few milliseconds to apply. */
    public static final int USUALLY = 1_000;

    /** Checks the range. */
    public Expire {
      if (most < 1) {
        throw new InvalidArgumentException(
            "invalid expiry batch size " + most + ": expected at least 1");
      }
    }

    /** Creates an expiry command with the default batch size. */
    public static Expire in(long term) {
      return new Expire(term, USUALLY);
    }
  }

  /**
   * Writes entries copied from a source bucket at consecutive revisions, and atomically advances
   * the copy position from {@code after} to {@code upTo}.
   *
   * @param source the {@link io.holdfast.kv.BucketSource#id}
   * @param incarnation the source's incarnation; a new one resets the position to 0
   * @param after the expected position, or 0 if nothing has been copied
   * @param upTo the source revision of the last operation, greater than {@code after}
   */
  record Copy(
      String bucket,
      String source,
      long incarnation,
      long after,
      long upTo,
      List<Operation> operations)
      implements Command {
    /** Copies the list. */
    public Copy {
      operations = List.copyOf(operations);
      if (operations.isEmpty()) {
        throw new InvalidArgumentException(
            "a copy into bucket '" + bucket + "' needs at least one operation");
      }
    }
  }

  /**
   * Sets the quota for the whole state. Existing data is kept even if it exceeds the quota, but
   * further growth is rejected.
   *
   * @param bytes the quota as measured by {@link StateUsage}, or {@link StateUsage#NO_QUOTA}
   */
  record SetQuota(long bytes) implements Command {
    /** Checks the range. */
    public SetQuota {
      if (bytes < 0 && bytes != StateUsage.NO_QUOTA) {
        throw new InvalidArgumentException(
            "invalid quota of " + bytes + " bytes: expected 0 or more, or -1 for none");
      }
    }
  }

  /**
   * Replaces the member list and increments its version, if the current version is {@code
   * expected}.
   *
   * @param list the new {@link io.holdfast.kv.internal.engine.log.MemberList#text}
   */
  record SetMembers(long expected, String list) implements Command {}

  /** Stops counting short-lived markers and request outcomes against the reserve for locks. */
  record UpgradeReserve() implements Command {
    /** The state format that this command switches to. */
    public static final int FORMAT = 6;
  }

  /**
   * Sets the default quota, and ends {@link
   * io.holdfast.kv.internal.engine.table.QuotaSource#LEGACY} accounting.
   *
   * @param bytes the quota that applies unless one was set explicitly
   * @param reset whether to discard an explicit quota
   */
  record DefaultQuota(long bytes, boolean reset) implements Command {
    /** Checks the range. */
    public DefaultQuota {
      if (bytes < 0) {
        throw new InvalidArgumentException(
            "invalid default quota of " + bytes + " bytes: expected 0 or more");
      }
    }
  }

  /**
   * Changes a durable consumer. Creation requires that the name is free, and the other actions that
   * the creation time matches. An update keeps the configuration if the new one is empty, and never
   * moves the position back.
   */
  record SetConsumer(String bucket, String name, Action action, StoredConsumer consumer)
      implements Command {
    /** The kinds of change. Their order is part of the binary format. */
    public enum Action {
      CREATE,
      UPDATE,
      DELETE
    }
  }

  /**
   * Writes entries with the revisions and ages that they have in another bucket.
   *
   * @param mirror whether the bucket must be a mirror, or must not be one
   * @param after the expected last revision
   * @param upTo the new last revision
   * @param items the entries, with ascending revisions in that range
   */
  record Import(String bucket, boolean mirror, long after, long upTo, List<Item> items)
      implements Command {
    /** One entry. */
    public record Item(long revision, long createdEpochNanos, Operation operation) {}

    /** Copies the list and checks the order. */
    public Import {
      items = List.copyOf(items);
      long previous = after;
      boolean valid = after >= 0 && upTo > after;
      for (Item item : items) {
        valid &=
            item.revision() > previous
                && item.revision() <= upTo
                && !(item.operation() instanceof Operation.HandOver);
        previous = item.revision();
      }
      if (!valid) {
        throw new InvalidArgumentException(
            "an import into bucket '" + bucket + "' needs ascending revisions and no hand-over");
      }
    }

    /** Returns the operations of the items. */
    public List<Operation> operations() {
      return items.stream().map(Item::operation).toList();
    }
  }
}
