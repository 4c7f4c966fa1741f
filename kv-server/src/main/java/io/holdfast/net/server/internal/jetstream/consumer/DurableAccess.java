package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Headers;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.ApiService;

/**
 * Keeps the {@code read} right from changing durable consumers, which share their subjects with
 * watches. Only the client's node knows its permissions, and only the consumer's node knows whether
 * it is durable, so the first marks the request for the second. A client that sends the mark only
 * restricts itself.
 */
final class DurableAccess {
  private static final String READER = "Holdfast-Reader";

  private DurableAccess() {}

  /** Marks a request whose sender may not change the durable consumer that it names. */
  static Request mark(Request request) {
    Headers mark = Headers.of(READER, "true");
    if (ApiService.wantsHigherLevel(request.headers())) {
      mark = mark.plus(ApiService.REQUIRED_LEVEL, "unsupported");
    }
    return new Request(
        request.subject(),
        mark,
        request.payload(),
        request.permissions(),
        request.user(),
        request.client());
  }

  static boolean mayChange(Permissions user, String stream, String name) {
    String consumer = stream + "." + name;
    // A user without bucket rights was granted the request's subject explicitly, as in NATS.
    return !user.ownInboxes()
        || user.mayPublish("$JS.API.STREAM.PURGE." + stream)
        || user.mayPublish("$JS.API.CONSUMER.DURABLE.CREATE." + consumer)
        || user.mayPublish("$JS.API.CONSUMER.MSG.NEXT." + consumer)
        || user.mayPublishAll("$JS.ACK." + consumer + ".>");
  }

  /** Rejects a marked request. */
  static void check(ApiRequest request, String name) {
    if (request.origin().headers().first(READER).isPresent()) {
      String message =
          "changing durable consumer '"
              + name
              + "' needs the write right on bucket '"
              + request.stream().bucket()
              + "', or permission to pull from the consumer";
      AuditLog.denied(request.origin().client(), message);
      throw new ApiError(403, 20014, message);
    }
  }
}
