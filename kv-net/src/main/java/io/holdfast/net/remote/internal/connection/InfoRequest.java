package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.extension.ExtensionSubject;
import io.holdfast.net.extension.InfoReply;
import io.holdfast.net.extension.Version;
import io.holdfast.net.json.JsonBody;
import io.holdfast.net.json.JsonFields;
import io.holdfast.net.json.MalformedJsonException;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends the extension's {@code INFO} request directly, bypassing retries and the circuit breaker.
 */
public final class InfoRequest {
  /** The request body for {@link ExtensionSubject#info}. */
  public static final Bytes BODY = JsonBody.of(fields -> fields.number("v", Version.CURRENT));

  private InfoRequest() {}

  /**
   * Waits for the reply. Returns empty on timeout or if the server lacks the extension.
   *
   * @throws IllegalStateException if the connection is closed
   */
  static Optional<InfoReply> send(Connection connection, Duration timeout)
      throws InterruptedException {
    if (!isHoldfast(connection)) {
      return Optional.empty();
    }
    Message answer = connection.request(ExtensionSubject.info(), BODY.toArray(), timeout);
    if (answer == null || answer.isStatusMessage()) {
      return Optional.empty();
    }
    try {
      var fields = JsonFields.parse(Bytes.wrap(answer.getData()));
      return fields.has("error") ? Optional.empty() : Optional.of(InfoReply.read(fields));
    } catch (MalformedJsonException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Recognizes Holdfast by the runtime in its greeting, because jnats hides unknown fields. A NATS
   * server may forbid the request or leave it unanswered.
   */
  static boolean isHoldfast(Connection connection) {
    return String.valueOf(connection.getServerInfo().getGoVersion()).startsWith("java");
  }
}
