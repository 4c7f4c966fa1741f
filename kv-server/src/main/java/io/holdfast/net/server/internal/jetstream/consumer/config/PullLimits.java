package io.holdfast.net.server.internal.jetstream.consumer.config;

import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import java.time.Duration;

/**
 * The limits on a consumer's pull requests.
 *
 * @param maxWaiting the maximum number of waiting requests
 * @param maxBatch the maximum messages per request, or 0 for no limit
 * @param maxExpires the maximum wait per request, or zero for no limit
 * @param maxBytes the maximum bytes per request, or 0 for no limit
 */
public record PullLimits(int maxWaiting, long maxBatch, Duration maxExpires, long maxBytes) {
  static final int DEFAULT_WAITING = 512;
  private static final int MAX_WAITING = 4_096;

  /** Parses the limits from a consumer configuration. */
  static PullLimits read(JsonFields config) {
    long waiting = config.number("max_waiting", 0);
    if (waiting < 0) {
      throw new ApiError(400, 10087, "consumer max waiting needs to be positive");
    }
    return new PullLimits(
        waiting == 0 ? DEFAULT_WAITING : (int) Math.min(MAX_WAITING, waiting),
        Math.max(0, config.number("max_batch", 0)),
        Duration.ofNanos(Math.max(0, config.number("max_expires", 0))),
        Math.max(0, config.number("max_bytes", 0)));
  }
}
