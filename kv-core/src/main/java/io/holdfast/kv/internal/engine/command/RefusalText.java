package io.holdfast.kv.internal.engine.command;

/** Describes rejections, so that an embedded store and the wire extension use the same words. */
public final class RefusalText {
  private RefusalText() {}

  /** Describes why a command on {@code bucket} was rejected. */
  public static String of(String bucket, Refusal refusal) {
    String subject = refusal.subject();
    String target = "'%s' in bucket '%s'".formatted(subject, bucket);
    return switch (refusal.code()) {
      case BUCKET_NOT_FOUND -> "bucket '%s' does not exist: create it first".formatted(bucket);
      case BUCKET_EXISTS ->
          "bucket '%s' exists with another configuration: update it instead".formatted(bucket);
      case BUCKET_UPDATE_FORBIDDEN ->
          "bucket '%s' cannot change its %s: create another bucket".formatted(bucket, subject);
      case CONDITION_FAILED ->
          "condition %s on '%s' did not hold in bucket '%s'"
              .formatted(refusal.conditionIndex(), subject, bucket);
      case LEASE_GONE -> "lease %s is not alive: acquire a new one".formatted(target);
      case VALUE_TOO_LARGE ->
          "value and headers of %s take %s bytes, the bucket allows %s: write a smaller value"
              .formatted(target, refusal.actual(), refusal.expected());
      case BUCKET_FULL ->
          "bucket '%s' would use %s bytes with '%s', but its limit is %s: delete keys or raise its max bytes"
              .formatted(bucket, refusal.actual(), subject, refusal.expected());
      case QUOTA_EXCEEDED ->
          "quota exceeded for %s: the store would use %s bytes, but its quota is %s: delete keys and remove their markers (holdfast kv compact BUCKET), or raise the quota (holdfast quota SIZE)"
              .formatted(
                  subject.equals(bucket) ? "bucket '" + bucket + "'" : "key " + target,
                  refusal.actual(),
                  refusal.expected());
      case TTL_DISABLED ->
          "cannot set a time to live on %s: per-key TTL is disabled for the bucket"
              .formatted(target);
      case ROLLUP_DISABLED ->
          "purging %s is not allowed: the bucket denies roll-ups or purges".formatted(target);
      case DELETE_DISABLED ->
          "deleting revision %s is not allowed by the bucket's configuration".formatted(target);
      case PURGE_DISABLED ->
          "purging %s is not allowed by the bucket's configuration".formatted(target);
      case REVISION_NOT_FOUND ->
          "revision %s does not exist or is no longer retained".formatted(target);
      case MEMBERS_CHANGED ->
          "the member list was modified concurrently; this change was not applied: try again";
      case READ_ONLY -> "cannot write to bucket '%s': it is sealed or a mirror".formatted(bucket);
      case RESTORING -> refusal.restoringMessage();
      case TOO_LATE -> "the write to %s missed its deadline and was not applied".formatted(target);
      case REQUEST_ID_REUSED ->
          "request ID %s was used for another write, or has expired: use a new one"
              .formatted(target);
    };
  }
}
