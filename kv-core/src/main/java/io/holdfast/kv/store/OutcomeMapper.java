package io.holdfast.kv.store;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Condition;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.command.Command;
import io.holdfast.kv.command.Outcome;
import io.holdfast.kv.command.Refusal;

/** Converts command outcomes into API results and exceptions. */
final class OutcomeMapper {
  private OutcomeMapper() {}

  /** Returns the revision of a single-operation write, or throws if it was rejected. */
  static long revision(Command.Write write, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      return written.firstRevision();
    }
    Refusal refusal = refusal(outcome);
    if (refusal.code() == Refusal.Code.CONDITION_FAILED) {
      throw conditionFailure(write, refusal);
    }
    throw failure(write.bucket(), refusal);
  }

  static Result result(String bucket, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      return new Result.Committed(
          written.incarnation(), written.firstRevision(), written.operations());
    }
    Refusal refusal = refusal(outcome);
    return switch (refusal.code()) {
      case CONDITION_FAILED -> new Result.Refused(refusal.conditionIndex(), refusal.actual());
      case LEASE_GONE -> new Result.Refused(-1, 0);
      default -> throw failure(bucket, refusal);
    };
  }

  /**
   * Returns the incarnation of a created or updated bucket, or throws if the command was rejected.
   */
  static long incarnation(String bucket, Outcome outcome) {
    if (outcome instanceof Outcome.BucketReady ready) {
      return ready.incarnation();
    }
    throw failure(bucket, refusal(outcome));
  }

  /** Returns whether the deleted bucket existed. */
  static boolean existed(String bucket, Outcome outcome) {
    if (outcome instanceof Outcome.Removed removed) {
      return removed.count() > 0;
    }
    Refusal refusal = refusal(outcome);
    if (refusal.code() == Refusal.Code.BUCKET_NOT_FOUND) {
      return false;
    }
    throw failure(bucket, refusal);
  }

  static NotFoundException noBucket(String bucket) {
    return NotFoundException.ofBucket(bucket);
  }

  private static Refusal refusal(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      return refused.refusal();
    }
    throw new IllegalStateException("unexpected outcome for this command: " + outcome);
  }

  private static HoldfastException conditionFailure(Command.Write write, Refusal refusal) {
    Condition condition = write.conditions().get(refusal.conditionIndex());
    if (condition instanceof Condition.KeyAbsent absent) {
      return AlreadyExistsException.ofKey(write.bucket(), absent.key(), refusal.actual());
    }
    return new WrongRevisionException(
        write.bucket(), refusal.subject(), refusal.expected(), refusal.actual());
  }

  private static HoldfastException failure(String bucket, Refusal refusal) {
    String on = "'" + refusal.subject() + "' in bucket '" + bucket + "'";
    return switch (refusal.code()) {
      case BUCKET_NOT_FOUND -> noBucket(bucket);
      case BUCKET_EXISTS ->
          new AlreadyExistsException(
              "bucket '" + bucket + "' exists with another configuration: update it instead");
      case BUCKET_UPDATE_FORBIDDEN ->
          new InvalidArgumentException(
              "bucket '"
                  + bucket
                  + "' cannot change its "
                  + refusal.subject()
                  + ": create another bucket");
      case CONDITION_FAILED ->
          new WrongRevisionException(
              bucket, refusal.subject(), refusal.expected(), refusal.actual());
      case LEASE_GONE -> new LeaseGoneException(bucket, LeaseRef.parse(refusal.subject()));
      case VALUE_TOO_LARGE ->
          new LimitExceededException(
              "value and headers of "
                  + on
                  + " take "
                  + refusal.actual()
                  + " bytes, the bucket allows "
                  + refusal.expected(),
              refusal.expected(),
              refusal.actual());
      case BUCKET_FULL ->
          new LimitExceededException(
              "writing "
                  + on
                  + " needs "
                  + refusal.actual()
                  + " bytes in all, the bucket allows "
                  + refusal.expected()
                  + ": delete something or raise its max bytes",
              refusal.expected(),
              refusal.actual());
      case QUOTA_EXCEEDED ->
          new LimitExceededException(
              overQuota(bucket, refusal), refusal.expected(), refusal.actual());
      case TTL_DISABLED ->
          new InvalidArgumentException(
              "cannot set a time to live on " + on + ": per-key TTL is disabled for the bucket");
      case ROLLUP_DISABLED ->
          new InvalidArgumentException(
              "purging " + on + " is not allowed: the bucket denies roll-ups or purges");
      case DELETE_DISABLED ->
          new InvalidArgumentException(
              "deleting revision " + on + " is not allowed by the bucket's configuration");
      case PURGE_DISABLED ->
          new InvalidArgumentException(
              "purging " + on + " is not allowed by the bucket's configuration");
      case REVISION_NOT_FOUND ->
          new NotFoundException("revision " + on + " does not exist or is no longer retained");
      case MEMBERS_CHANGED ->
          new UnavailableException(
              "the member list was modified concurrently; this change was not applied: try "
                  + "again");
      case READ_ONLY ->
          new InvalidArgumentException(
              "cannot write to bucket '" + bucket + "': it is sealed or a mirror");
      case RESTORING -> new UnavailableException(refusal.restoringMessage());
      case TOO_LATE ->
          new UnavailableException(
              "the write to " + on + " missed its deadline and was not applied");
      case REQUEST_ID_REUSED ->
          new InvalidArgumentException(
              "request id " + on + " was used for another write, or has expired: use a new one");
    };
  }

  private static String overQuota(String bucket, Refusal refusal) {
    String key = refusal.subject().equals(bucket) ? "" : "key '" + refusal.subject() + "' in ";
    return "quota exceeded for "
        + key
        + "bucket '"
        + bucket
        + "': the store would use "
        + refusal.actual()
        + " bytes, but its quota is "
        + refusal.expected()
        + ": delete or purge keys, or raise the quota (holdfast quota SIZE)";
  }
}
