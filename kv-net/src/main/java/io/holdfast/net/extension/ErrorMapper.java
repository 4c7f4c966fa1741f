package io.holdfast.net.extension;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.command.Refusal;
import io.holdfast.net.json.MalformedJsonException;
import java.util.Locale;

/** Translates store failures and rejected writes into extension errors. */
final class ErrorMapper {
  private ErrorMapper() {}

  static WireError of(Throwable failure) {
    WireError error = WireError.of(code(failure), String.valueOf(failure.getMessage()));
    return failure instanceof LimitExceededException exceeded
        ? error.of(exceeded.limit(), exceeded.found())
        : error;
  }

  private static ErrorCode code(Throwable failure) {
    if (failure instanceof MalformedJsonException || failure instanceof InvalidArgumentException) {
      return ErrorCode.MALFORMED;
    }
    if (failure instanceof UnauthorisedException) {
      return ErrorCode.FORBIDDEN;
    }
    if (failure instanceof NotFoundException) {
      return ErrorCode.BUCKET_NOT_FOUND;
    }
    if (failure instanceof LeaseGoneException) {
      return ErrorCode.LEASE_GONE;
    }
    if (failure instanceof LimitExceededException) {
      return ErrorCode.TOO_LARGE;
    }
    if (failure instanceof OverloadedException) {
      return ErrorCode.OVERLOADED;
    }
    if (failure instanceof UnavailableException) {
      return ErrorCode.UNAVAILABLE;
    }
    // After an unexpected failure the write may have been applied (guarantee G6).
    return ErrorCode.INDETERMINATE;
  }

  static WireError of(String bucket, Refusal refusal) {
    String subject = refusal.subject();
    return switch (refusal.code()) {
      case BUCKET_NOT_FOUND ->
          WireError.of(
              ErrorCode.BUCKET_NOT_FOUND,
              "bucket '" + bucket + "' does not exist: create it first");
      case LEASE_GONE ->
          WireError.of(
              ErrorCode.LEASE_GONE,
              "lease '" + subject + "' in bucket '" + bucket + "' is not alive: acquire a new one");
      case CONDITION_FAILED ->
          WireError.of(
              ErrorCode.KEY_LIVE,
              "condition "
                  + refusal.conditionIndex()
                  + " on '"
                  + subject
                  + "' did not hold in bucket '"
                  + bucket
                  + "'");
      case MEMBERS_CHANGED ->
          throw new IllegalStateException(
              "unexpected membership error for a client request: " + refusal);
      case READ_ONLY ->
          WireError.of(
              ErrorCode.NOT_ALLOWED,
              "cannot write to bucket '" + bucket + "': it is sealed or a mirror");
      case RESTORING -> WireError.of(ErrorCode.TOO_LATE, refusal.restoringMessage());
      case TOO_LATE ->
          WireError.of(
              ErrorCode.TOO_LATE,
              "the request for bucket '"
                  + bucket
                  + "' timed out (timeout_ms) before it was applied; nothing was written");
      case REQUEST_ID_REUSED ->
          WireError.of(
              ErrorCode.REQUEST_REUSED,
              "request number '"
                  + subject
                  + "' was used for a different request, or its result is no longer retained");
      case QUOTA_EXCEEDED ->
          WireError.of(
                  ErrorCode.TOO_LARGE,
                  "cannot write key '"
                      + subject
                      + "' in bucket '"
                      + bucket
                      + "': the store would use "
                      + refusal.actual()
                      + " bytes, its quota is "
                      + refusal.expected()
                      + ": delete or purge keys, or raise the quota")
              .of(refusal.expected(), refusal.actual());
      case VALUE_TOO_LARGE ->
          WireError.of(
                  ErrorCode.TOO_LARGE,
                  "value and headers of '"
                      + subject
                      + "' take "
                      + refusal.actual()
                      + " bytes, the bucket allows "
                      + refusal.expected()
                      + ": write a smaller value")
              .of(refusal.expected(), refusal.actual());
      case BUCKET_FULL ->
          WireError.of(
                  ErrorCode.TOO_LARGE,
                  "the bucket would use "
                      + refusal.actual()
                      + " bytes with '"
                      + subject
                      + "', but its limit is "
                      + refusal.expected()
                      + ": delete keys or raise its max bytes")
              .of(refusal.expected(), refusal.actual());
      default ->
          WireError.of(
              ErrorCode.NOT_ALLOWED,
              refusal.code().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                  + ": not allowed by the configuration of bucket '"
                  + bucket
                  + "' ('"
                  + subject
                  + "')");
    };
  }
}
