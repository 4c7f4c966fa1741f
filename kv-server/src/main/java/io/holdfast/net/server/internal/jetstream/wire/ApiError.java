package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.net.internal.json.WireText;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A JetStream error, with codes from the NATS error table or the extension's 20000 range. It has no
 * stack trace, because it reports a failed request and not a bug.
 */
public final class ApiError extends RuntimeException {
  /** The NATS error code for a failure that has no more specific one. */
  static final int TEMPORARILY_UNAVAILABLE = 10008;

  private static final long serialVersionUID = 1;

  /** The maximum description length, in characters. */
  private static final int MAX_DESCRIPTION = 600;

  private final int code;
  private final int errCode;

  public ApiError(int code, int errCode, String description) {
    super(WireText.writable(bounded(description)), null, false, false);
    this.code = code;
    this.errCode = errCode;
  }

  /** Truncates the description, which may quote long client input. */
  private static String bounded(String description) {
    return Excerpt.of(description, MAX_DESCRIPTION);
  }

  public int code() {
    return code;
  }

  public int errCode() {
    return errCode;
  }

  public String description() {
    return String.valueOf(getMessage());
  }

  /** Returns the {@code error} object of a response. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("code", code);
    json.put("err_code", errCode);
    json.put("description", description());
    return json;
  }

  /** Translates the failure of a publish. */
  public static ApiError ofPublish(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    return cause instanceof InvalidArgumentException
        ? badRequest(String.valueOf(cause.getMessage()))
        : of(cause);
  }

  /** Translates the failure of a store operation. */
  public static ApiError of(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    if (cause instanceof ApiError error) {
      return error;
    }
    String text =
        cause instanceof HoldfastException ? String.valueOf(cause.getMessage()) : cause.toString();
    if (cause instanceof NotFoundException) {
      return streamNotFound();
    }
    if (cause instanceof InvalidArgumentException) {
      return invalidConfig(text);
    }
    if (cause instanceof LimitExceededException) {
      return new ApiError(400, 10054, "message size exceeds maximum allowed: " + text);
    }
    if (cause instanceof OverloadedException) {
      return new ApiError(429, 10167, "too many requests: " + text);
    }
    if (cause instanceof IndeterminateException) {
      return new ApiError(504, 20009, "outcome unknown, the write may have been applied: " + text);
    }
    return new ApiError(
        503, TEMPORARILY_UNAVAILABLE, "JetStream system temporarily unavailable: " + text);
  }

  public static ApiError badRequest(String detail) {
    return new ApiError(400, 10003, detail.isEmpty() ? "bad request" : "bad request: " + detail);
  }

  public static ApiError invalidJson(String detail) {
    return new ApiError(400, 10025, "invalid JSON: " + detail);
  }

  public static ApiError invalidConfig(String reason) {
    return new ApiError(500, 10052, reason);
  }

  public static ApiError streamNotFound() {
    return new ApiError(404, 10059, "stream not found");
  }

  public static ApiError nameMismatch() {
    return new ApiError(400, 10056, "stream name in subject does not match request");
  }

  public static ApiError noMessage() {
    return new ApiError(404, 10037, "no message found");
  }

  public static ApiError emptyPayloadExpected() {
    return new ApiError(400, 10038, "expected an empty request payload");
  }

  static ApiError apiLevel() {
    return new ApiError(412, 10185, "JetStream minimum api level required");
  }

  public static ApiError consumerExists() {
    return new ApiError(400, 10148, "consumer already exists");
  }

  public static ApiError consumerNotFound() {
    return new ApiError(404, 10014, "consumer not found");
  }

  public static ApiError consumerRefused(String reason) {
    return new ApiError(500, 10012, "consumer creation failed: " + reason);
  }

  public static ApiError wrongLastSequence(long actual) {
    return new ApiError(400, 10071, "wrong last sequence: " + actual);
  }

  public static ApiError malformedExtension(String detail) {
    return new ApiError(400, 20001, "malformed request: " + detail);
  }
}
