package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.nats.client.JetStreamStatusException;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Converts between the messages of jnats and those of a {@link Transport}. */
final class JnatsMessages {
  private JnatsMessages() {}

  /** Converts the result of a request. Throws if no reply will arrive. */
  static Incoming reply(Message answer, Throwable failure) {
    if (failure == null) {
      return incoming(answer);
    }
    if (failure instanceof JetStreamStatusException status && status.getStatus().isNoResponders()) {
      return new Incoming("", "", status.getStatus().getCode(), "", List.of(), Bytes.EMPTY);
    }
    throw new CompletionException(failure);
  }

  static Incoming incoming(Message message) {
    String replyTo = message.getReplyTo();
    boolean status = message.isStatusMessage();
    return new Incoming(
        message.getSubject(),
        replyTo == null ? "" : replyTo,
        status ? message.getStatus().getCode() : 0,
        status ? String.valueOf(message.getStatus().getMessage()) : "",
        message.hasHeaders() ? headers(message.getHeaders()) : List.of(),
        Bytes.wrap(message.getData()));
  }

  private static List<String> headers(Headers headers) {
    var found = new ArrayList<String>();
    headers.forEach((name, values) ->
        values.forEach(value -> {
          found.add(name);
          found.add(value);
        }));
    return found;
  }

  static Headers headers(List<String> namesAndValues) {
    var headers = new Headers();
    for (int i = 0; i < namesAndValues.size(); i += 2) {
      headers.add(namesAndValues.get(i), namesAndValues.get(i + 1));
    }
    return headers;
  }
}
