package io.holdfast.net.server.internal.jetstream.consumer.config;

import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A consumer's acknowledgement and redelivery settings.
 *
 * @param ackWait the time after which an unacknowledged message is redelivered
 * @param backoff if not empty, replaces {@code ackWait} for each successive delivery; the last
 *     value repeats
 * @param maxDeliver the maximum number of deliveries per message, or -1 for no limit
 * @param maxPending the number of unacknowledged messages at which new deliveries pause
 */
public record AckConfig(
    AckPolicy policy, Duration ackWait, List<Duration> backoff, long maxDeliver, int maxPending) {
  /** Caps the requested limit, because each pending message uses server memory. */
  public static final int MAX_PENDING = 65_536;

  static final int DEFAULT_PENDING = 1_000;
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(30);

  /** Parses the settings from a consumer configuration. */
  public static AckConfig read(JsonFields config) {
    String name = config.textOrEmpty("ack_policy");
    AckPolicy policy = name.isEmpty() ? AckPolicy.NONE : AckPolicy.named(name);
    if (policy == null) {
      throw ApiError.invalidJson("unknown ack_policy '" + name + "'");
    }
    List<Duration> backoff = backoff(config);
    long maxDeliver = config.number("max_deliver", -1);
    maxDeliver = maxDeliver <= 0 ? -1 : maxDeliver;
    if (maxDeliver > 0 && backoff.size() > maxDeliver) {
      throw new ApiError(400, 10116, "max deliver is required to be > length of backoff values");
    }
    long wait = config.number("ack_wait", 0);
    if (wait < 0) {
      throw new ApiError(400, 10183, "consumer ack wait needs to be positive");
    }
    if (policy == AckPolicy.NONE) {
      return new AckConfig(policy, DEFAULT_WAIT, List.of(), maxDeliver, DEFAULT_PENDING);
    }
    return new AckConfig(
        policy,
        wait == 0 ? DEFAULT_WAIT : Duration.ofNanos(wait),
        backoff,
        maxDeliver,
        pending(config.number("max_ack_pending", 0)));
  }

  private static int pending(long requested) {
    if (requested == 0) {
      return DEFAULT_PENDING;
    }
    return requested < 0 ? MAX_PENDING : (int) Math.min(MAX_PENDING, requested);
  }

  private static List<Duration> backoff(JsonFields config) {
    var backoff = new ArrayList<Duration>();
    for (long nanos : config.numbers("backoff")) {
      if (nanos < 0) {
        throw ApiError.invalidConfig("consumer backoff needs to be positive");
      }
      backoff.add(Duration.ofNanos(nanos));
    }
    return List.copyOf(backoff);
  }

  /** Returns the acknowledgement timeout for the given delivery, counted from 1. */
  public long waitNanos(int delivery) {
    return backoff.isEmpty()
        ? ackWait.toNanos()
        : backoff.get(Math.min(delivery, backoff.size()) - 1).toNanos();
  }

  /** Returns whether a message may be redelivered after this many deliveries. */
  public boolean allowsMoreThan(int deliveries) {
    return maxDeliver < 0 || deliveries < maxDeliver;
  }
}
