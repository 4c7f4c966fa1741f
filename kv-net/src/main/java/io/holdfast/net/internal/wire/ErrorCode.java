package io.holdfast.net.internal.wire;

import java.util.Optional;

/**
 * The error codes of the extension. The numbers are part of the wire format: never change or reuse
 * one.
 */
public enum ErrorCode {
  /** The request is malformed; the description names the field. */
  MALFORMED(20001, 400),
  /** The bucket does not exist. */
  BUCKET_NOT_FOUND(20002, 404),
  /** The lease that should own the key has ended. */
  LEASE_GONE(20003, 409),
  /** The key already exists. */
  KEY_LIVE(20004, 409),
  /** The request timed out before it was applied; nothing was written. */
  TOO_LATE(20005, 408),
  /** The request number was used for a different request, or its result is no longer retained. */
  REQUEST_REUSED(20006, 409),
  /** The value size limit, bucket size limit or store quota was exceeded. */
  TOO_LARGE(20007, 413),
  /** The server has no leader or is shutting down; nothing was written. */
  UNAVAILABLE(20008, 503),
  /** The outcome is unknown; the write may have been applied. */
  INDETERMINATE(20009, 504),
  /** The server is overloaded; nothing was written. */
  OVERLOADED(20010, 429),
  /** The bucket's configuration forbids the operation. */
  NOT_ALLOWED(20011, 400),
  /** The request version is not supported. */
  UNKNOWN_VERSION(20012, 426),
  /** The reply would be larger than {@code max_payload}. */
  REPLY_TOO_LARGE(20013, 413),
  /** The user's permissions forbid the request; nothing was done. */
  FORBIDDEN(20014, 403);

  private final int number;
  private final int status;

  ErrorCode(int number, int status) {
    this.number = number;
    this.status = status;
  }

  /** Returns the value of the {@code err_code} field. */
  public int number() {
    return number;
  }

  /** Returns the HTTP-style status for the {@code code} field. */
  public int status() {
    return status;
  }

  /** Returns the constant for an {@code err_code}, or empty if it is not an extension code. */
  public static Optional<ErrorCode> of(long number) {
    for (ErrorCode code : values()) {
      if (code.number == number) {
        return Optional.of(code);
      }
    }
    return Optional.empty();
  }
}
