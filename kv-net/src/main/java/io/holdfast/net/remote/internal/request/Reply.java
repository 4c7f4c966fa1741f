package io.holdfast.net.remote.internal.request;

import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.WireError;
import io.holdfast.net.remote.internal.connection.Transport;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a call: a JSON object or "no responders".
 *
 * @param fields the parsed body, or null for "no responders"
 * @param error the error in the body, if any
 * @param attempts the number of attempts that may have taken effect, including this one
 */
public record Reply(@Nullable JsonFields fields, Optional<WireError> error, int attempts) {

  static Reply of(Transport.Incoming message, int attempts) {
    if (message.noResponders()) {
      return new Reply(null, Optional.empty(), attempts);
    }
    var fields = JsonFields.parse(message.payload());
    return new Reply(fields, WireError.in(fields), attempts);
  }

  public boolean isNoResponders() {
    return fields == null;
  }

  /** Returns the body. The caller must have handled errors first. */
  public JsonFields result() {
    if (fields == null) {
      throw new IllegalStateException("the request had no responders");
    }
    return fields;
  }
}
