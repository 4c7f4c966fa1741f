package io.holdfast.net.jetstream;

import io.holdfast.net.json.JsonFields;
import io.holdfast.kv.Bytes;
import io.holdfast.net.connection.Reply;

/**
 * A JetStream API request.
 * @param arguments the subject tokens after the verb, possibly empty
 * @param reply sends the response and limits the connection's bulk reads
 */
record ApiRequest(String arguments, Bytes payload, Reply reply) {
  
  JsonFields body() {
    return RequestBody.parse(payload);
  }

  /**
 * Returns the stream named by the first argument. Throws error 10059 if it is not a valid bucket stream name.
 */
  StreamName stream() {
    StreamName stream = StreamName.ofStream(firstArgument());
    if (stream == null) {
      throw ApiError.streamNotFound();
    }
    return stream;
  }

  /**
 * Like {@link #stream}, but throws error 10003 if there are more arguments.
 */
  StreamName onlyStream() {
    if (!furtherArguments().isEmpty()) {
      throw ApiError.badRequest(
          "one stream name is expected in the subject, got '" + arguments + "'");
    }
    return stream();
  }

  String firstArgument() {
    int dot = arguments.indexOf('.');
    return dot < 0 ? arguments : arguments.substring(0, dot);
  }

  /**
 * Returns the arguments after the first, or an empty string.
 */
  String furtherArguments() {
    int dot = arguments.indexOf('.');
    return dot < 0 ? "" : arguments.substring(dot + 1);
  }
}
