package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.json.WireText;
import java.util.Optional;

/**
 * The {@code error} object of a reply, in JetStream's format.
 *
 * @param code the HTTP-style status
 * @param errCode the stable number that clients match on
 * @param description a human-readable explanation
 * @param limit the exceeded limit, usually in bytes, or -1 if none is reported
 * @param found the size that exceeded the limit, or -1 if none is reported
 */
public record WireError(int code, int errCode, String description, long limit, long found) {
  /** Creates an error without limit details. */
  public WireError(int code, int errCode, String description) {
    this(code, errCode, description, -1, -1);
  }

  /** Creates an error with an extension error code. */
  public static WireError of(ErrorCode code, String description) {
    return new WireError(code.status(), code.number(), WireText.writable(description));
  }

  /** Returns a copy with limit details. */
  public WireError of(long allowed, long wanted) {
    return new WireError(code, errCode, description, allowed, wanted);
  }

  /** Encodes a JSON reply that contains only this error. */
  public Bytes toReply() {
    return JsonBody.of(body ->
        body.object(
            "error",
            error ->
                error
                    .number("code", code)
                    .number("err_code", errCode)
                    .text("description", description)
                    .optionalNumber("limit", limit, -1)
                    .optionalNumber("found", found, -1)));
  }

  /** Returns the error in a reply, or empty if the request succeeded. */
  public static Optional<WireError> in(JsonFields reply) {
    return reply
        .optionalObject("error")
        .map(error ->
            new WireError(
                (int) error.number("code", 500),
                (int) error.number("err_code", 0),
                error.optionalText("description").orElse(""),
                error.number("limit", -1),
                error.number("found", -1)));
  }
}
