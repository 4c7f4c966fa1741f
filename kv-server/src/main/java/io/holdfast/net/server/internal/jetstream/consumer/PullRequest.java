package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.GoDuration;
import io.holdfast.net.server.internal.jetstream.consumer.config.PullLimits;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.PublishHeaders;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A request for messages from a pull consumer.
 *
 * @param batch the maximum number of messages, at least 1
 * @param maxBytes the maximum total size, or 0 for no limit
 * @param expires the timeout, or zero to wait while the reply subject has a subscriber
 * @param noWait whether the request ends when no more messages are available
 * @param heartbeat the idle heartbeat interval, or zero for none
 */
record PullRequest(
    long batch, long maxBytes, Duration expires, boolean noWait, Duration heartbeat) {

  /**
   * Parses a body that is empty, a message count or a JSON object.
   *
   * @throws ApiError with status 400 if it is invalid
   */
  static PullRequest parse(Bytes payload) {
    String text = payload.utf8().trim();
    if (!text.startsWith("{")) {
      OptionalLong batch = text.isEmpty() ? OptionalLong.of(1) : PublishHeaders.number(text);
      if (batch.isEmpty()) {
        throw bad("neither a number nor a JSON object");
      }
      return new PullRequest(
          Math.max(1, batch.getAsLong()), 0, Duration.ZERO, false, Duration.ZERO);
    }
    JsonFields body;
    PullRequest request;
    try {
      body = RequestBody.parse(Bytes.utf8(text));
      request =
          new PullRequest(
              Math.max(1, body.number("batch", 1)),
              Math.max(0, body.number("max_bytes", 0)),
              Duration.ofNanos(Math.max(0, body.number("expires", 0))),
              body.flag("no_wait"),
              Duration.ofNanos(Math.max(0, body.number("idle_heartbeat", 0))));
    } catch (ApiError malformed) {
      throw bad(malformed.description());
    }
    if (request.heartbeat.multipliedBy(2).compareTo(request.expires) > 0) {
      throw bad("heartbeat value too large");
    }
    return request;
  }

  private static ApiError bad(String reason) {
    return new ApiError(400, 0, "Bad Request - " + reason);
  }

  /** Returns the status line for the first exceeded limit, or null. */
  @Nullable String refusal(PullLimits limits) {
    if (limits.maxBatch() > 0 && batch > limits.maxBatch()) {
      return "409 Exceeded MaxRequestBatch of " + limits.maxBatch();
    }
    if (!limits.maxExpires().isZero()
        && (expires.isZero() || expires.compareTo(limits.maxExpires()) > 0)
        && !(noWait && expires.isZero())) {
      return "409 Exceeded MaxRequestExpires of " + GoDuration.format(limits.maxExpires());
    }
    if (limits.maxBytes() > 0 && maxBytes > limits.maxBytes()) {
      return "409 Exceeded MaxRequestMaxBytes of " + limits.maxBytes();
    }
    return null;
  }
}
