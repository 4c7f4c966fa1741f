package io.holdfast.kv.internal.engine.command;

/**
 * The reason a command was rejected, identical on every replica.
 *
 * @param code the type of rejection
 * @param subject the affected bucket, key, lease or limit
 * @param conditionIndex the zero-based index of the failed condition, or -1
 * @param expected the expected revision or the limit, or 0 if not applicable
 * @param actual the actual revision or size, or 0 if not applicable
 */
public record Refusal(Code code, String subject, int conditionIndex, long expected, long actual) {
  /** The types of rejection. Their order is part of the binary format, so only append. */
  public enum Code {
    /** No such bucket. */
    BUCKET_NOT_FOUND,
    /** The bucket exists with another configuration. */
    BUCKET_EXISTS,
    /** The update would change an immutable setting, named by the subject. */
    BUCKET_UPDATE_FORBIDDEN,
    /** A condition did not hold. */
    CONDITION_FAILED,
    /** An owner lease was not alive. */
    LEASE_GONE,
    /** Value and headers are larger than the bucket allows. */
    VALUE_TOO_LARGE,
    /** The bucket is full. */
    BUCKET_FULL,
    /** The bucket does not allow a time to live per key. */
    TTL_DISABLED,
    /** The bucket does not allow roll-ups or purges. */
    ROLLUP_DISABLED,
    /** The bucket does not allow deleting a single revision. */
    DELETE_DISABLED,
    /** The bucket does not allow purging. */
    PURGE_DISABLED,
    /** No such revision. */
    REVISION_NOT_FOUND,
    /** Lease time had passed the command's {@code notAfter}. */
    TOO_LATE,
    /** The request ID was used for a different command, or its outcome is no longer retained. */
    REQUEST_ID_REUSED,
    /** The write would exceed the state quota. */
    QUOTA_EXCEEDED,
    /** The member list is not at the expected version. */
    MEMBERS_CHANGED,
    /** The store was restored, and accepts owned keys only after {@code expected} milliseconds. */
    RESTORING,
    /** The bucket is sealed or a mirror. */
    READ_ONLY
  }

  /** Creates a rejection without a condition index, revision or size. */
  public static Refusal of(Code code, String subject) {
    return new Refusal(code, subject, -1, 0, 0);
  }

  /** Returns the error message for {@link Code#RESTORING}. */
  public String restoringMessage() {
    return ("cannot write the owned key '%s': the store was restored and waits another %s ms "
            + "for earlier lock holders to stop")
        .formatted(subject, expected);
  }
}
