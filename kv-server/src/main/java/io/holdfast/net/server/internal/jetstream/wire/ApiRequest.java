package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;

/**
 * A JetStream API request.
 *
 * @param arguments the subject tokens after the verb, possibly empty
 * @param reply sends the response and limits the connection's bulk reads
 */
public record ApiRequest(String arguments, Request origin, Reply reply) {
  public Bytes payload() {
    return origin.payload();
  }

  public JsonFields body() {
    return RequestBody.parse(payload());
  }

  /**
   * Returns the stream named by the first argument. Throws error 10059 if it is not a valid bucket
   * stream name.
   */
  public StreamName stream() {
    StreamName stream = StreamName.ofStream(firstArgument());
    if (stream == null) {
      throw ApiError.streamNotFound();
    }
    return stream;
  }

  /** Like {@link #stream}, but throws error 10003 if there are more arguments. */
  public StreamName onlyStream() {
    if (!furtherArguments().isEmpty()) {
      throw ApiError.badRequest(
          "one stream name is expected in the subject, got '" + arguments + "'");
    }
    return stream();
  }

  public String firstArgument() {
    int dot = arguments.indexOf('.');
    return dot < 0 ? arguments : arguments.substring(0, dot);
  }

  /** Returns the arguments after the first, or an empty string. */
  public String furtherArguments() {
    int dot = arguments.indexOf('.');
    return dot < 0 ? "" : arguments.substring(dot + 1);
  }
}
