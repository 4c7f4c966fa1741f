package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.command.RefusalText;
import io.holdfast.net.internal.json.MalformedJsonException;
import io.holdfast.net.internal.wire.ErrorCode;
import io.holdfast.net.internal.wire.WireError;

/** Translates store failures and rejected writes into extension errors. */
final class ErrorMapper {
  private ErrorMapper() {}

  static WireError of(Throwable failure) {
    WireError error = WireError.of(code(failure), String.valueOf(failure.getMessage()));
    return failure instanceof LimitExceededException exceeded
        ? error.of(exceeded.limit(), exceeded.found())
        : error;
  }

  static WireError of(String bucket, Refusal refusal) {
    ErrorCode code = code(refusal);
    WireError error = WireError.of(code, RefusalText.of(bucket, refusal));
    return code == ErrorCode.TOO_LARGE ? error.of(refusal.expected(), refusal.actual()) : error;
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

  private static ErrorCode code(Refusal refusal) {
    return switch (refusal.code()) {
      case BUCKET_NOT_FOUND -> ErrorCode.BUCKET_NOT_FOUND;
      case LEASE_GONE -> ErrorCode.LEASE_GONE;
      case CONDITION_FAILED -> ErrorCode.KEY_LIVE;
      case RESTORING, TOO_LATE -> ErrorCode.TOO_LATE;
      case REQUEST_ID_REUSED -> ErrorCode.REQUEST_REUSED;
      case QUOTA_EXCEEDED, VALUE_TOO_LARGE, BUCKET_FULL -> ErrorCode.TOO_LARGE;
      case MEMBERS_CHANGED ->
          throw new IllegalStateException(
              "unexpected membership error for a client request: " + refusal);
      default -> ErrorCode.NOT_ALLOWED;
    };
  }
}
