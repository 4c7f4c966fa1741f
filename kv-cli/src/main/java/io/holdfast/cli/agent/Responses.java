package io.holdfast.cli.agent;

import io.holdfast.cli.support.Json;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.server.internal.http.Answer;
import java.util.Map;

/** Formats the agent's complete responses. */
final class Responses {
  private static final Log log = Log.of(Responses.class);

  private Responses() {}

  static Answer json(int status, Map<String, ?> fields) {
    return new Answer(status, "application/json", Bytes.utf8(Json.line(fields) + "\n"));
  }

  static Answer error(int status, String message) {
    return json(status, Map.of("error", message));
  }

  static Answer busy(String name) {
    return error(409, "'" + name + "' is busy: retry, or increase 'wait'");
  }

  static Answer error(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    if (!(cause instanceof HoldfastException)) {
      log.error("An agent request failed", cause);
      return error(500, "internal error; see the agent's log");
    }
    int status =
        cause instanceof InvalidArgumentException
            ? 400
            : cause instanceof UnauthorisedException ? 403 : 503;
    return error(status, String.valueOf(cause.getMessage()));
  }
}
