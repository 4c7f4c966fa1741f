package io.holdfast.kv.internal.engine.store;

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
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.command.RefusalText;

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

  static long removed(String bucket, Outcome outcome) {
    if (outcome instanceof Outcome.Removed removed) {
      return removed.count();
    }
    throw failure(bucket, refusal(outcome));
  }

  static LeaseKeeper.Result kept(String bucket, Outcome outcome) {
    if (outcome instanceof Outcome.KeptAlive kept) {
      return kept.result();
    }
    throw failure(bucket, refusal(outcome));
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
    String text = RefusalText.of(bucket, refusal);
    return switch (refusal.code()) {
      case BUCKET_NOT_FOUND -> noBucket(bucket);
      case BUCKET_EXISTS -> new AlreadyExistsException(text);
      case CONDITION_FAILED ->
          new WrongRevisionException(
              bucket, refusal.subject(), refusal.expected(), refusal.actual());
      case LEASE_GONE -> new LeaseGoneException(bucket, LeaseRef.parse(refusal.subject()));
      case VALUE_TOO_LARGE, BUCKET_FULL, QUOTA_EXCEEDED ->
          new LimitExceededException(text, refusal.expected(), refusal.actual());
      case BUCKET_UPDATE_FORBIDDEN,
          TTL_DISABLED,
          ROLLUP_DISABLED,
          DELETE_DISABLED,
          PURGE_DISABLED,
          READ_ONLY,
          REQUEST_ID_REUSED ->
          new InvalidArgumentException(text);
      case REVISION_NOT_FOUND -> new NotFoundException(text);
      case MEMBERS_CHANGED, RESTORING, TOO_LATE -> new UnavailableException(text);
    };
  }
}
